using Hyperscale.Det.Jobs.JobFile.Json;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Jobs.JobFile;

/// <summary>Reads the <c>tool</c> block of a workflow, and the load that its tool makes.</summary>
internal sealed class ToolSpecReader(LoadTool tool, TargetPlaceholder target)
{
    private static readonly Duration Second = Duration.FromSeconds(1);
    private static readonly Duration Longest = Duration.FromSeconds(JobLimits.DurationSecondsMax);

    private readonly LoadToolTraits _traits = ToolRules.Of(tool);

    public ToolSpec? Read(JsonValue block)
    {
        if (block.Fields() is not { } fields) return null;
        var hasUrls = _traits.NeedsScript || (tool == LoadTool.Siege && fields.Find("script") is not null);
        var url = hasUrls ? fields.Find("url") : fields.Require("url", "the URL to load");
        if (tool == LoadTool.Siege && hasUrls)
            url?.Fault("is there beside a file of URLs; remove one of them");
        return fields.Plain(new ToolSpec(
            tool,
            Script(fields),
            url is { } at ? ReadUrl(at) : null,
            fields.Find("arguments") is { } list ? Arguments(list) : []));
    }

    /// <summary>Tools with a script can do without <c>vus</c> and <c>rate</c>: then the script has the
    /// load.</summary>
    public WorkflowSpec WithLoad(WorkflowSpec workflow, JsonFields fields)
    {
        var (vus, rate) = (fields.Find("vus"), fields.Find("rate"));
        if (!_traits.HasVus)
            vus?.Fault($"is not possible: {_traits.Name} has no fixed number of users; use rate");
        if (!_traits.HasRate)
            rate?.Fault($"is not possible: {_traits.Name} cannot keep a rate; use vus");
        if (vus is not null && rate is not null) fields.Fault("has both vus and rate; use one of them");
        if (vus is null && rate is null && !_traits.NeedsScript)
            fields.Fault($"has no load; add vus{(_traits.HasRate ? " or rate" : "")}");
        // k6 can share the load of a script among workers.
        if (vus is null && rate is null && _traits.NeedsScript && tool != LoadTool.K6)
            fields.Find("workers")?.Fault("needs vus or rate, which the workers share");
        var duration = WholeSeconds(fields.Require("duration", "a duration such as 30s"), Longest);
        if (rate is null) fields.Find("maxVus")?.Fault("is only for rates; remove it");
        return workflow with
        {
            Vus = vus?.Integer(least: 1),
            Rate = rate?.Rate(),
            Duration = duration ?? Longest,
            Ramp = Ramp(fields, vus is not null, duration ?? Longest),
        };
    }

    private string ReadUrl(JsonValue at)
    {
        if (at.Trimmed() is not { } written || target.Fill(at, written, at.Max) is not { } url) return "";
        if (UrlSyntax.FaultOf(url) is not { } fault)
        {
            at.UseUrl(url);
            return url;
        }

        var hint = url.Contains("${", StringComparison.Ordinal)
            ? $"; the only placeholder is {TargetPlaceholder.Written}"
            : UrlSyntax.HintFor(written);
        at.Fault($"{fault}: {FoundText.Quoted(url)}{hint}");
        return url;
    }

    private string? Script(JsonFields fields)
    {
        var written = _traits.NeedsScript ? fields.Require("script", _traits.Script!) : fields.Find("script");
        if (written is not { } at) return null;
        if (_traits.Script is not null) return JobValues.FileName(at);
        at.Fault($"is not possible: {_traits.Name} has no scripts; remove it");
        return null;
    }

    private Duration? Ramp(JsonFields fields, bool hasVus, Duration longest)
    {
        if (fields.Find("ramp") is not { } ramp) return null;
        if (!_traits.HasRamp)
            ramp.Fault($"is not possible: {_traits.Name} starts all users at once; remove it");
        else if (!hasVus) ramp.Fault("needs vus; add vus or remove ramp");
        return WholeSeconds(ramp, longest);
    }

    private Duration? WholeSeconds(JsonValue? at, Duration longest)
    {
        if (at?.Duration(longest) is not { } duration) return null;
        if (duration.Nanoseconds % Second.Nanoseconds != 0)
            at.Value.Fault($"is {duration}; {_traits.Name} takes whole seconds");
        return duration;
    }

    private List<string> Arguments(JsonValue list) =>
    [
        .. list.Items("strings")
            .Select(item => CommandPart.Read(item, target) ?? ""),
    ];
}
