using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Hyperscale.Det.Jobs;

namespace Hyperscale.Det.Shell.Cli.JobFiles.Import.Recordings;

/// <summary>A browser draws UUIDs for new items and for requests. Each iteration must draw its own, or all
/// users would share one item.</summary>
internal sealed partial class DrawnUuids(ConvertedJob job, RecordedExtracts extracts)
{
    // The other variables of a job are for passwords.
    private const int VariablesMax = JobLimits.VariablesMax - 8;
    private const int SharedLength = 28;

    private readonly Dictionary<string, string> _formulas = [];
    private string? _lastVariable;

    /// <summary>Null if the browser has not drawn it.</summary>
    public string? Find(string value) => _formulas.GetValueOrDefault(value);

    /// <summary>For a value that no earlier request or response has had. It may also be a constant of a
    /// script, such as the id of a client.</summary>
    /// <param name="isInWrittenPath">Whether some write has it in its path.</param>
    public string? Draw(SentValue sent, RecordedStep step, bool isInWrittenPath)
    {
        if (!Guid.TryParseExact(sent.Value, "D", out _)) return null;

        // A server drops a WebSocket when another one comes with the same session.
        var isDrawn = step.Exchange.First.IsWebSocket
            ? sent.Name.StartsWith("session", StringComparison.OrdinalIgnoreCase)
            : step.Writes && (RequestName().IsMatch(sent.Name) || IsOfNewItem(sent, step, isInWrittenPath));
        return isDrawn ? _formulas[sent.Value] = Declare(sent) : null;
    }

    private static bool IsOfNewItem(SentValue sent, RecordedStep step, bool isInWrittenPath)
    {
        var isOfItem = ValueShapes.NamesFile(sent.Name) || ValueShapes.FindKind(sent.Name) == "";
        var isStored = isInWrittenPath
            || (isOfItem && step.Exchange.Last.Body.Contains(sent.Value, StringComparison.Ordinal));
        // A write to an id that it does not create is about an item that was there.
        var request = step.Exchange.First;
        return request.Url!.Path.Contains(sent.Value, StringComparison.Ordinal)
            ? request.Status == 201
            : isStored && request.Method == "POST" && !step.Removes;
    }

    private string Declare(SentValue sent)
    {
        if (_formulas.Count >= VariablesMax)
            return $"concat(slice({_lastVariable}, 0, {SharedLength}), '{sent.Value[SharedLength..]}')";

        _lastVariable = extracts.TakeName(sent.Name);
        job.Variables[_lastVariable] = new JsonObject { ["uuid"] = true };
        return _lastVariable;
    }

    [GeneratedRegex("idempot|request|correlation|mutation|transaction", RegexOptions.IgnoreCase)]
    private static partial Regex RequestName();
}
