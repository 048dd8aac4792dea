using System.Net;
using Hyperscale.Det.Jobs.Scenarios;
using Hyperscale.Det.Jobs.Scenarios.Bodies;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Shell.Load.Generator.Rehearsals;

/// <summary>Rewrites the steps of a job, so that one user gets through all of them at the warm-up's listener
/// without a pause.</summary>
internal sealed class OwnSteps(ScenarioSpec job, Duration timeout)
{
    // Stands for a value that only a run knows.
    private const char Unknown = '\0';

    private static readonly TextTemplate OwnHost = TextTemplate.Literal(OwnListener.Name);
    private static readonly TextTemplate OneItem = TextTemplate.Literal("[1]");
    private static readonly RequestBody.Text Text = new(TextTemplate.Literal("1"), false);

    /// <summary>Whether a step needs TLS, or may need it after a redirect.</summary>
    public bool MayUseTls => job.Steps.Any(step => step.Request.Redirects > 0 || IsTls(UrlOf(step))
        || step.Request is { Click: not null } or { AssetHosts.Count: > 0 });

    /// <summary>Whether a step has a rule that can fail, or is not in every run.</summary>
    public bool HasDecisions => job.Steps.Any(step =>
        step.Checks.Count + step.Extracts.Count > 0 || step.Condition is not null || step.Branch is not null);

    /// <summary>A server of the same kind as that of a URL: with TLS or without, a name or an address.
    /// </summary>
    public static string ServerLike(string url)
    {
        var authority = url.Split('/') is [_, "", var found, ..] ? found : $"{Unknown}";
        var host = authority.Contains(Unknown, StringComparison.Ordinal) ? $"${{vu}}.{OwnListener.Name}"
            : IPEndPoint.TryParse(authority, out _) ? OwnListener.Address
            : OwnListener.Name;
        return $"{(IsTls(url) ? "https" : "http")}://{host}:1";
    }

    public static bool IsTls(string url) => url.StartsWith(Unknown)
        || url.StartsWith("https:", StringComparison.OrdinalIgnoreCase)
        || url.StartsWith("wss:", StringComparison.OrdinalIgnoreCase);

    /// <summary>Every step, and the other responses that a server may give to such steps.</summary>
    public ScenarioSpec All() =>
        With([.. Steps().Select(step => step with { Condition = null, Branch = null }), .. Variants()]);

    /// <summary>The steps with their conditions and choices, and then one that fails.</summary>
    public ScenarioSpec Failing()
    {
        var last = job.Steps.LastOrDefault(IsPlain) ?? new StepSpec("", job.Steps[0].Request);
        return With([.. Steps(), Variant(last, OwnResponse.Error)]);
    }

    // It names the server whose certificate is expected.
    private static bool IsHost(string header) => header.Equals("Host", StringComparison.OrdinalIgnoreCase);

    private static bool IsPlain(StepSpec step) => step is { WebSocket: null, Stream: null };

    // Files can be large, and the load has read them already.
    private static RequestBody? WithoutFiles(RequestBody? body) => body switch
    {
        RequestBody.File => Text,
        RequestBody.Multipart form => new RequestBody.Multipart(
            [.. form.Parts.Select(part => part with { Text = part.Text ?? Text.Value, File = null })]),
        _ => body,
    };

    private ScenarioSpec With(IReadOnlyList<StepSpec> steps) =>
        job with { Steps = steps, Data = [], SourceAddresses = [], StandInValue = "1" };

    private List<StepSpec> Steps()
    {
        var (steps, hasSpareMessage) = (new List<StepSpec>(), false);
        foreach (var step in job.Steps)
        {
            var own = Like(step, step.Stream?.Format switch
            {
                StreamFormat.Events => OwnResponse.Events,
                StreamFormat.Lines => OwnResponse.Lines,
                _ => OwnResponse.Plain,
            });
            if (own.WebSocket is { } socket)
            {
                var onlyWaits = socket is { Opens: false, Sends.Count: 0 };
                if (onlyWaits && !hasSpareMessage)
                    own = own with { WebSocket = socket with { Sends = [Text] } };
                hasSpareMessage = !onlyWaits;
            }

            steps.Add(own);
        }

        return steps;
    }

    private List<StepSpec> Variants()
    {
        var variants = new List<StepSpec>();
        if (job.Steps.FirstOrDefault(step => IsPlain(step) && step.Request.Redirects > 0) is { } following)
            variants.Add(Variant(following, OwnResponse.Moved));

        if (job.Steps.FirstOrDefault(step => step.Request is { Click: not null } or { AssetHosts: not null })
            is { } browsing)
        {
            var page = Variant(browsing, OwnResponse.Page) with { Checks = [], Extracts = [] };
            var click =
                page.Request with { Url = TextTemplate.Literal(""), Click = TextTemplate.Literal("form") };
            variants.AddRange(page, page with { Name = "click", Request = click });
        }

        var reading = job.Steps.FirstOrDefault(step => IsPlain(step) && ResponseSyntax.NeedsBody(step));
        if (reading is null) return variants;
        variants.Add(Variant(reading, OwnResponse.Latin));
        if (variants.Exists(variant => variant.Request.Click is not null)
            || job.Steps.SelectMany(step => step.Request.Headers)
            .Any(header => header.Name.Equals("Accept-Encoding", StringComparison.OrdinalIgnoreCase)))
            variants.AddRange(Variant(reading, OwnResponse.Gzip), Variant(reading, OwnResponse.Brotli));
        return variants;
    }

    private StepSpec Variant(StepSpec step, string path) =>
        Like(step, path) with { Name = path, IsSetup = false, Condition = null, Branch = null, Loops = [] };

    private StepSpec Like(StepSpec step, string path)
    {
        // The job's URL is in the query, so that its values are written too.
        var server = ServerLike(UrlOf(step));
        var url = TextTemplate.TryParse($"{server}{path}?{step.Request.Url.Written}", out _)!;
        return OwnRules.In(step with
        {
            Request = step.Request with
            {
                Url = step.WebSocket is { Opens: false } ? step.Request.Url : url,
                Headers = [.. step.Request.Headers.Select(header =>
                    header with { Value = IsHost(header.Name) ? OwnHost : header.Value })],
                Body = WithoutFiles(step.Request.Body),
                Expect = step.Request.Expect.Count == 0 ? [] : [200],
                Timeout = timeout,
                Method = step.Request.Click is null ? step.Request.Method : "GET",
                Click = null,
                Redirects = step.Request.Redirects == 0 ? 0 : 2,
            },
            Think = step.Think is null ? null : new ThinkTime(new Duration(1), new Duration(2)),
            Repeat = Math.Min(step.Repeat, 2),
            Loops = [.. step.Loops.Select(loop =>
                loop with { ForEach = OneItem, Until = null, Repeat = null, Condition = null })],
        });
    }

    // A click goes where its page is.
    private string UrlOf(StepSpec step) =>
        (step.Request.Click is null ? step : job.Steps[0]).Request.Url.Fill(name =>
            job.Variables.FirstOrDefault(variable => variable.Name == name)?.Source.Fixed ?? $"{Unknown}");
}
