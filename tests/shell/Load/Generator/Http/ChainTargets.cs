using System.Collections.Concurrent;
using System.Globalization;
using System.Text.RegularExpressions;
using Hyperscale.Det.Tests.Shell.Load.Targets;

namespace Hyperscale.Det.Tests.Shell.Load.Generator.Http;

/// <summary>Two servers that answer a request by the last key in its URL, and log it under its case.
/// </summary>
internal sealed partial class ChainTargets : IDisposable
{
    private readonly ConcurrentDictionary<string, ScriptedResponse> _responses = new();
    private readonly ConcurrentQueue<(int Case, ScriptedRequest Request)> _log = new();

    public ChainTargets() => (First, Second) = (new(Respond), new(Respond));

    public ScriptedTarget First { get; }

    public ScriptedTarget Second { get; }

    public static string Key(int number, int hop) => $"k{number}x{hop}";

    public void Set(string key, ScriptedResponse response) => _responses[key] = response;

    /// <summary>The requests of each case since the last call, as one text.</summary>
    public string[] TakeLog(int cases, Func<ScriptedRequest, string> describe)
    {
        var log = _log.ToLookup(entry => entry.Case, entry => describe(entry.Request));
        _log.Clear();
        return [.. Enumerable.Range(0, cases).Select(number => string.Join(" | ", log[number]))];
    }

    public void Dispose()
    {
        First.Dispose();
        Second.Dispose();
    }

    [GeneratedRegex(@"k(\d+)x\d+", RegexOptions.RightToLeft)]
    private static partial Regex LastKey();

    private ScriptedResponse Respond(ScriptedRequest request)
    {
        var key = LastKey().Match(request.Line);
        if (key.Success)
            _log.Enqueue((int.Parse(key.Groups[1].Value, CultureInfo.InvariantCulture), request));
        return _responses.GetValueOrDefault(key.Value) ?? Cases.Respond(200, ["Content-Type: text/html"]);
    }
}
