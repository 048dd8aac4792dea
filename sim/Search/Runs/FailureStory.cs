using System.Text;
using System.Text.RegularExpressions;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Sim.Engine;

namespace Hyperscale.Det.Sim.Search.Runs;

/// <summary>What the output of a failed seed or schedule ends with: the broken rule, the last steps, and the
/// command that repeats it.</summary>
public sealed partial class FailureStory
{
    private const int StepsMax = 30;
    private const int FaultsMax = 10;
    private const int FramesMax = 5;
    private const int LineMax = 220;

    private readonly Queue<string> _steps = [];
    private readonly List<string> _faults = [];

    public FailureStory() => (Words, Lines) = (new StepWords(AddStep), new LineWriter(AddStep));

    /// <summary>Gets each line at once; null if nobody reads along.</summary>
    internal Action<string>? Reader { get; init; }

    /// <summary>The trace of a cluster, which adds its steps.</summary>
    internal StepWords Words { get; }

    /// <summary>Adds each line of another world's trace as a step.</summary>
    internal TextWriter Lines { get; }

    public void AddStep(string step)
    {
        Reader?.Invoke(step);
        _steps.Enqueue(Clip(step));
        if (_steps.Count > StepsMax) _steps.Dequeue();
    }

    /// <summary>A step that is also told if it is not among the last ones.</summary>
    public void AddFault(Instant at, string fault)
    {
        ListFault(at, fault);
        AddStep(_faults[^1]);
    }

    /// <summary>A fault that is no step.</summary>
    public void ListFault(Instant at, string fault) =>
        _faults.Add(Clip($"{StepWords.FormatTime(at)} {fault}"));

    /// <param name="command">Null if the caller cannot know it.</param>
    public void Write(TextWriter output, RunFailure failure, string? command)
    {
        Words.End();
        output.WriteLine($"broken: {failure.Message}");
        WriteList(null, ListFrames(failure.Detail));
        WriteList(
            _faults.Count > FaultsMax ? $"the last {FaultsMax} of {_faults.Count} faults:" : "the faults:",
            [.. _faults.TakeLast(FaultsMax)]);
        WriteList("the last steps:", _steps);
        if (command is not null) WriteList("to repeat it:", [command]);

        void WriteList(string? title, IReadOnlyCollection<string> lines)
        {
            if (title is not null && lines.Count > 0) output.WriteLine(title);
            foreach (var line in lines) output.WriteLine($"    {line}");
        }
    }

    private static string Clip(string line) => line.Length <= LineMax ? line : $"{line[..LineMax]}...";

    /// <summary>Where a machine has thrown. The frames of the simulator would only hide that.</summary>
    private static List<string> ListFrames(string stack)
    {
        var first = stack.Split("--- End of inner exception")[0];
        if (first == stack && stack.Contains(nameof(CheckFailedException), StringComparison.Ordinal))
            return [];
        return
        [
            .. Frame().Matches(first).SkipWhile(frame => frame.Groups[1].Value.Contains(".Invariant."))
                .TakeWhile((frame, i) => i == 0 || !frame.Groups[1].Value.Contains(".Det.Sim."))
                .Take(FramesMax).Select(frame => $"at {frame.Groups[1]}{frame.Groups[2]}"),
        ];
    }

    [GeneratedRegex(@"^\s+at (Hyperscale\.[^(\r\n]+)\(.*?\)( in [^\r\n]+)?\r?$", RegexOptions.Multiline)]
    private static partial Regex Frame();

    private sealed class LineWriter(Action<string> take) : TextWriter
    {
        private readonly StringBuilder _line = new();

        public override Encoding Encoding => Encoding.Unicode;

        public override void Write(char value)
        {
            if (value != '\n')
            {
                _line.Append(value);
                return;
            }

            // A trace ends with the broken rule, which a story tells first.
            var line = _line.ToString().TrimEnd();
            if (!line.StartsWith("FAILED ", StringComparison.Ordinal)) take(line);
            _line.Clear();
        }
    }
}
