using System.Collections.Immutable;
using Hyperscale.Det.Jobs.JobFile.Json;
using Hyperscale.Det.Jobs.Scenarios;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Jobs.JobFile;

/// <summary>Reads what the virtual users of a workflow do: its <c>steps</c>, or its <c>http</c> block as the
/// only one.</summary>
internal sealed class ScenarioReader(JobValues values, TargetPlaceholder target)
{
    private static readonly ImmutableArray<string> OfHttpSpec =
        ["method", "url", "headers", "body", "expect", "timeout"];

    /// <summary>The request of a workflow without steps in its short stored form; null if that cannot hold
    /// it.</summary>
    /// <remarks>The fingerprint of a job hashes its stored form, so the same file must always get the same
    /// one.</remarks>
    public HttpSpec? Shorten(JsonValue http, RequestSpec request)
    {
        var hasOtherFields = http.AnyFields("")!.InOrder
            .Any(field => ScenarioSpec.Declared.Has(field.Name) && !OfHttpSpec.Contains(field.Name));
        var body = request.Body as RequestBody.Text;
        var hasPlaceholders = request.Headers.Select(header => header.Value)
            .Append(request.Url)
            .Append(body?.Value)
            .Any(text => text?.Written.Contains("${", StringComparison.Ordinal) == true);
        if (!values.IsEmpty || hasOtherFields || hasPlaceholders || body is { IsObject: true }) return null;

        var headers = request.Headers.Select(header => new HttpHeader(header.Name, header.Value.Written));
        return new HttpSpec(
            request.Method, request.Url.Written, [.. headers], body?.Value.Written, request.Expect,
            request.Timeout);
    }

    /// <param name="timeout">Of a request that has none.</param>
    /// <param name="workflow">Null where there can be no setup.</param>
    public ScenarioSpec? Read(
        JsonValue? http, JsonValue? steps, Duration timeout, JsonFields? workflow = null)
    {
        var block = http?.Fields();
        if (http is not null && block is null) return null;
        var texts = new TemplateReader(values, target);
        var requests = new RequestReader(texts, timeout);
        List<StepSpec> read;
        RequestSpec? shared = null;
        if (steps is { } list)
        {
            shared = block is null ? null : requests.ReadShared(block);
            var reader = new StepListReader(new StepReader(texts, requests, shared), texts);
            // A header with an extracted value is stored with the steps that send it.
            if (shared is not null)
                shared = shared with { Headers = [.. shared.Headers.Where(one => texts.Knows(one.Value))] };
            read = workflow?.Find("setup") is { } setup ? reader.ReadSetup(setup) : [];
            read.AddRange(reader.ReadAll(list));
            texts.CheckPostponed(read);
        }
        else
        {
            block!.Find("click")?.Fault("needs a page; use steps, and put a step with a url before it");
            var request = requests.Read(block, null);
            read = [new StepSpec(StepNames.Of(request), request)];
        }

        var proxy = block?.Find("proxy") is { } url ? ProxyReader.Read(url, texts, values.Variables) : null;
        var seed = values.Seed ?? JobDefaults.Seed;
        var spec = new ScenarioSpec(read, texts.UsedVariables, texts.UsedData, seed)
        {
            SetupAgain = workflow is null ? null : Again(workflow),
            Proxy = proxy,
            Trace = block?.Find("trace") is { } share ? TraceOf(share, read) : 0,
        };
        if ((steps ?? http) is { } rows) StepListReader.CheckRows(rows, spec);
        if (block is not null) spec = WithConnections(block.Plain(spec), block);
        spec = spec with { RepeatsValues = values.Seed is not null && spec.IsRandom };
        return shared is not null && block?.Find("headers") is { } at ? Sharing(spec, shared, at) : spec;
    }

    private static int TraceOf(JsonValue at, List<StepSpec> steps)
    {
        if (steps.SelectMany(step => step.Request.Headers)
            .Any(one => one.Name.Equals(ScenarioSpec.TraceHeader, StringComparison.OrdinalIgnoreCase)))
            at.Fault($"sends {ScenarioSpec.TraceHeader} itself; remove that header");
        return PercentText.Read(at) ?? 0;
    }

    private static ScenarioSpec WithConnections(ScenarioSpec spec, JsonFields block)
    {
        if (spec.Version == HttpVersion.Http11)
            block.Find("streams")?.Fault("needs version 2 or auto, because HTTP/1.1 has no streams");
        if (spec is { Streams: > 1, ConnectionPerRun: true })
            block.Find("connectionPerRun")?.Fault("does not go with shared connections; remove streams");
        return spec with
        {
            Tls = block.Find("tls") is { } tls ? Tls(tls) : null,
            SourceAddresses = [.. block.Find("sourceAddresses")?.Items("IP addresses").Select(Address) ?? []],
        };
    }

    private static string Address(JsonValue at)
    {
        if (at.Name() is not { } text) return "";
        var isAddress = text.Contains(':', StringComparison.Ordinal)
            ? text.All(c => char.IsAsciiHexDigit(c) || c == ':')
                && UrlSyntax.FaultOf($"http://[{text}]") is null
            : text.Split('.') is { Length: 4 } parts
                && parts.All(part => byte.TryParse(part, out var number) && $"{number}" == part);
        if (!isAddress) at.Refuse("an IP address of a worker, such as 192.0.2.1");
        return text;
    }

    private static ScenarioSpec Sharing(ScenarioSpec scenario, RequestSpec shared, JsonValue headers)
    {
        var sharing = scenario with { SharedHeaders = shared.Headers };
        var names = SetupValues.OnlyInSharedHeaders(sharing).ToList();
        foreach (var name in names)
        {
            if (scenario.Data.Any(data => data.Name == name))
                headers.Note($"sends a row of {name} in the setup, and draws a new row for each iteration; "
                    + "to keep one row for each user, name it in a setup step, or move the header to steps");
            else if (scenario.UniqueValues.Any(unique => unique.Name == name))
                headers.Note($"sends the counter ${{{name}}} in the setup too, with a number that an "
                    + "iteration also gets; use a uuid, or move the header to the steps");
        }

        return names.Count > 0 ? sharing : scenario;
    }

    /// <summary>The first request of a run, by which datacenters are compared and the load's target is
    /// named.</summary>
    public HttpSpec FirstRequest(ScenarioSpec scenario)
    {
        var texts = new TemplateReader(values, target);
        var first = scenario.Steps.First(step => !step.IsSetup).Request;
        var url = UrlSyntax.AsHttp(texts.Sample(first.Url, "*"));
        return new HttpSpec(first.Method, url, [], null, first.Expect, LongestTimeout(scenario));
    }

    private static Duration LongestTimeout(ScenarioSpec scenario) =>
        scenario.Steps.Select(step => step.Request.Timeout).Aggregate(Duration.Zero, Duration.Longer);

    private static SetupAgain? Again(JsonFields workflow)
    {
        if (workflow.Find("setupAgain") is not { } at) return null;
        if (workflow.Find("setup") is null) at.Fault("needs setup; add the steps that it repeats");
        if (at.Fields() is not { } fields) return null;
        if (fields.Find("after") is null && fields.Find("status") is null or { IsEmptyList: true })
            at.Fault("never repeats the setup; add after or status");
        return fields.Plain(
            new SetupAgain(null, fields.Find("status") is { } status ? RequestReader.Statuses(status) : []));
    }

    private static TlsSpec? Tls(JsonValue at)
    {
        var tls = at.Fields()?.Plain(new TlsSpec(null, null, null, false));
        if (tls?.Certificate is null != tls?.Key is null)
            at.Fault("needs both certificate and key, or neither");
        return tls;
    }
}
