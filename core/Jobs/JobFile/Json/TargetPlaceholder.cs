using Hyperscale.Det.Jobs.Targets;

namespace Hyperscale.Det.Jobs.JobFile.Json;

/// <summary>Replaces <c>${TARGET}</c> with the job's target.</summary>
/// <remarks>Text after the placeholder extends the target's path or query, without a double slash. If no
/// target is given, only the first use is reported, and a dummy address takes its place so that other faults
/// show as well.</remarks>
internal sealed class TargetPlaceholder
{
    public const string Written = "${TARGET}";

    // The target's path with its host, its trailing slashes, and its query.
    private readonly string _path;
    private readonly string _slashes;
    private readonly string? _query;
    private readonly JobFileFindings _findings;

    // Why the placeholder has no value; null if it has one.
    private readonly string? _lack;
    private long _room = JobLimits.SpecBytesMax;

    public TargetPlaceholder(string? target, JobFileFindings findings)
    {
        _findings = findings;
        if (target is null)
        {
            _lack = $"no target is given; {findings.Words.GiveTarget}";
        }
        else if (target == JobTarget.BuiltIn)
        {
            _lack = $"the target is {JobTarget.BuiltIn}; {findings.Words.ReplaceBuiltIn}";
            target = null;
        }
        else if (UrlSyntax.FaultOf(target) is { } fault)
        {
            findings.Fault("$", $"has the target {FoundText.Quoted(target)}, which {fault}");
            target = null;
        }

        var parts = (target ?? JobTarget.StandIn).Split('?', 2);
        _path = parts[0].TrimEnd('/');
        _slashes = parts[0][_path.Length..];
        _query = parts.Length == 2 && parts[1].Length > 0 ? parts[1] : null;
    }

    /// <summary>Fills the target in. Null, with a fault, if the text or the job becomes too long.</summary>
    public string? Fill(JsonValue at, string text, int lengthMax, TextUse use = TextUse.Filled)
    {
        at.UseText(text, use);
        var parts = use == TextUse.Filled ? SplitUnescaped(text) : text.Split(Written);
        if (parts.Length == 1) return text;
        if (_lack is not null && !_findings.LacksTarget) at.Fault($"uses {Written}, but {_lack}");
        _findings.LacksTarget = _lack is not null;
        var growth = parts.Skip(1).Sum(rest => (long)LengthBefore(rest) - Written.Length);
        var length = text.Length + growth;
        _room -= Math.Max(0, growth);
        if (length > lengthMax)
            at.Fault($"has {length} characters with the target in it; at most {lengthMax} are allowed");
        else if (_room < 0)
            at.Fault($"makes the job longer than {JobLimits.SpecBytesMax} characters with the target in it");
        else
            return parts[0] + string.Concat(parts.Skip(1).Select(Continue));
        return null;
    }

    // Where other placeholders are replaced too, $${ is the text ${.
    private static string[] SplitUnescaped(string text)
    {
        var (parts, from) = (new List<string>(), 0);
        for (var at = 0; (at = text.IndexOf(Written, at, StringComparison.Ordinal)) >= 0; at++)
        {
            if (at > 0 && text[at - 1] == '$') continue;
            parts.Add(text[from..at]);
            from = at + Written.Length;
        }

        return [.. parts, text[from..]];
    }

    private static bool KeepsSlashes(string rest) => rest.Length == 0 || rest[0] == '?';

    private int LengthBefore(string rest) =>
        _path.Length + (KeepsSlashes(rest) ? _slashes.Length : 0) + (_query is null ? 0 : _query.Length + 1);

    private string Continue(string rest)
    {
        var path = KeepsSlashes(rest) ? _path + _slashes : _path;
        if (_query is null) return path + rest;
        // Within a longer text, the URL ends at the first character that is not allowed in a URL.
        var length = rest.Length > 0 && rest[0] is ('/' or '?') ? UrlSyntax.LengthIn(rest) : 0;
        var (own, after) = (rest[..length], rest[length..]);
        var parts = own.Split('?', 2);
        return parts.Length == 2
            ? $"{path}{parts[0]}?{_query}&{parts[1]}{after}"
            : $"{path}{own}?{_query}{after}";
    }
}
