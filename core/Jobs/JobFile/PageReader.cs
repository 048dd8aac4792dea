using System.Collections.Immutable;
using Hyperscale.Det.Jobs.JobFile.Json;
using Hyperscale.Det.Jobs.Scenarios;

namespace Hyperscale.Det.Jobs.JobFile;

/// <summary>Reads what a step does as a browser would: assets, clicks, and parallel requests.</summary>
internal static class PageReader
{
    // The link or the form decides these.
    private static readonly ImmutableArray<string> OfPage =
        ["url", "method", "body", "bodyFile", "bodyTemplate"];
    private static readonly ImmutableArray<string> NotParallel =
        ["webSocket", "stream", "click", "until", "moreAssets"];

    /// <inheritdoc cref="RequestSpec.AssetHosts"/>
    public static IReadOnlyList<string>? ReadAssets(JsonFields fields, RequestSpec? shared)
    {
        if (fields.Find("assets") is not { } at) return shared?.AssetHosts;
        if (at.IsText(out var text) && !bool.TryParse(text, out _) && !text.StartsWith('$'))
        {
            at.Refuse("true, false, or a list of other hosts, such as [cdn.example]");
            return null;
        }

        if (!at.IsList) return at.Flag() == true ? [] : null;
        return [.. at.Items("hosts").Select(ReadHost).OfType<string>().Distinct(StringComparer.Ordinal)];
    }

    public static IReadOnlyList<string> ReadSkipped(JsonFields fields, RequestSpec? shared) =>
        fields.Find("skipAssets") is { } at ? ReadTexts(at, "parts of URLs") : shared?.SkipAssets ?? [];

    /// <summary>A step with <c>moreAssets</c> loads assets, unless it says otherwise.</summary>
    public static RequestSpec WithAssets(RequestSpec request, JsonFields fields, RequestSpec? shared)
    {
        var hosts = ReadAssets(fields, shared);
        var more = fields.Find("moreAssets") is { } at ? ReadTexts(at, "URLs") : [];
        if (more.Count > 0 && fields.Find("assets") is null) hosts ??= [];
        if (hosts is null)
        {
            (fields.Find("moreAssets") ?? fields.Find("skipAssets"))?.Note("has no effect without assets");
            return request;
        }

        var skipped = ReadSkipped(fields, shared);
        return request with { AssetHosts = hosts, MoreAssets = more, SkipAssets = skipped };
    }

    /// <summary>For a step that gets no page. It leaves out the assets that all steps share.</summary>
    public static StepSpec WithoutAssets(StepSpec step, JsonFields fields)
    {
        if (step.Stream is not null && step.Request.AssetHosts is not null)
            (fields.Find("assets") ?? fields.Find("moreAssets"))?.Fault("does not go with stream; remove it");
        var request = step.Request with { AssetHosts = null, MoreAssets = [], SkipAssets = [] };
        return step with { Request = request };
    }

    public static void CheckClick(JsonFields step)
    {
        foreach (var name in OfPage)
            step.Find(name)?.Fault("does not go with click, because the page decides the request; remove it");
    }

    /// <summary>Reports the first click of a list if no page can come before it.</summary>
    public static void CheckFirstStep(JsonValue list, List<StepSpec> steps)
    {
        if (steps is [{ Request.Click: not null } first, ..])
            list.Fault($"begins with the click of step '{first.Name}', but each iteration and each setup "
                + "begins without a page; add a step with a url before it");
    }

    /// <summary>Refuses the fields of a step or a group that have no place among parallel requests.</summary>
    public static void CheckParallel(JsonFields fields)
    {
        foreach (var name in NotParallel)
            fields.Find(name)?.Fault("does not go with parallel; move it out of the parallel steps");
        if (fields.Find("assets") is { } at && (at.IsList || at.Flag() == true))
            at.Fault("does not go with parallel, whose steps load no assets; remove it");
    }

    /// <param name="known">The values that were there before the group.</param>
    public static void CheckParallelSteps(
        JsonValue at, List<StepSpec> steps, StepLoop group, TemplateReader texts, List<string> known)
    {
        if (steps.SkipLast(1).FirstOrDefault(step => step.Think is not null) is { } thinking)
            at.Fault(
                $"has think in step '{thinking.Name}'; move it to the last step, and it follows them all");
        var requests =
            steps.Where(step => !step.IsOptional).Sum(step => (long)step.Times) * (group.Repeat ?? 1);
        if (requests > JobLimits.ParallelMax)
            at.Fault(
                $"sends more than {JobLimits.ParallelMax} requests at once; put a loop around fewer of them");

        var needed = from giver in steps
                     from extract in giver.Extracts
                     where !known.Contains(extract.Variable)
                     from step in steps
                     let names = step.Placeholders.Except(step.Think?.Value?.Names ?? [])
                     where texts.Uses(step == giver ? names : step.Placeholders, extract.Variable)
                     select $"sends step '{step.Name}' before step '{giver.Name}' has extracted "
                         + $"${{{extract.Variable}}}; move one of them out of the group";
        if (needed.FirstOrDefault() is { } fault) at.Fault(fault);
    }

    private static List<string> ReadTexts(JsonValue list, string what) =>
        [.. list.Items(what).Select(item => item.Trimmed()).OfType<string>().Where(text => text != "")];

    private static string? ReadHost(JsonValue at)
    {
        if (at.Filled()?.Trim() is not { } text) return null;
        if ((JobHosts.Find(text) ?? JobHosts.ParseTarget(text)) is not { } host)
        {
            at.Refuse(
                "a host, with its port unless that is 80 or 443, such as cdn.example or cdn.example:8443");
            return null;
        }

        if (JobHosts.HasPort(host)) at.UseUrl($"http://{host}");
        return host;
    }
}
