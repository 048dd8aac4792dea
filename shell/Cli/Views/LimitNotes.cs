using System.Text.RegularExpressions;
using Hyperscale.Det.Shell.Cli.Terminal;

namespace Hyperscale.Det.Shell.Cli.Views;

/// <summary>The notes of the jobs of a search. Most come again in each job, and are kept only once.</summary>
internal sealed partial class LimitNotes
{
    private readonly HashSet<string> _seen = [];
    private readonly List<string> _notes = [];

    public IReadOnlyList<string> All => _notes;

    /// <param name="step">Null for a check of recovery.</param>
    public void Add(int? step, IEnumerable<string> notes)
    {
        var place = step is { } number ? $"trial {Figures.Count(number)}" : "a recovery check";
        foreach (var note in notes)
            if (_seen.Add(HowOften().Replace(note, ""))) _notes.Add($"first in {place}: {note}");
    }

    [GeneratedRegex(@" \((once|[0-9]+ times)\)$")]
    private static partial Regex HowOften();
}
