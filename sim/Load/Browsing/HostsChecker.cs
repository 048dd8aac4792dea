using Hyperscale.Det.Sim.Load.Log;

namespace Hyperscale.Det.Sim.Load.Browsing;

/// <summary>Clicks and bodies reach only hosts that the job names, and secrets only the host of their step.
/// All else arrives, and each refusal is an error in the report.</summary>
internal sealed class HostsChecker(StraySite site) : ILoadChecker
{
    public const string Rule = "hosts";

    public string Name => Rule;

    public long Judged { get; private set; }

    public string? Check(LoadOutcome outcome)
    {
        var requests = outcome.Log.Select(logged => logged.Request)
            .Where(request => request.Target != StraySite.Login)
            .ToList();
        Judged += requests.Count;
        return requests.SelectMany(CheckRequest).Concat(CheckCounts(requests, outcome)).FirstOrDefault();
    }

    private static IEnumerable<string> CheckRequest(SiteRequest request)
    {
        var shown = $"{request.Method} {request.Host}{request.Target}";
        if (request.Host == StraySite.UnnamedHost && request.Target != StraySite.Landing)
            yield return $"{shown} went to a host that the job does not name";
        if (request.Header(StrayJobs.OpenHeader) is null)
            yield return $"{shown} lacks {StrayJobs.OpenHeader}, which has no secret";

        var isOfStep = request.Host == StraySite.OwnHost || request.Target == StrayJobs.Direct;
        foreach (var (name, _) in StrayJobs.SecretHeaders)
        {
            var isSent = request.Header(name) is not null;
            if (isSent && !isOfStep) yield return $"{shown} has the secret header {name} of another host";
            if (!isSent && isOfStep) yield return $"{shown} lacks its secret header {name}";
        }
    }

    private IEnumerable<string> CheckCounts(List<SiteRequest> requests, LoadOutcome outcome)
    {
        var orders = CountAt(StraySite.Order);
        if (orders != site.AllowedOrders)
            yield return $"{site.AllowedOrders} orders were due at named hosts, but {orders} came";
        if (CountAt(StraySite.Landing) != CountAt(StraySite.Away))
            yield return "a GET did not follow its redirect to another host";

        var errors = outcome.Report.Totals.Stats.Errors;
        if (errors != site.ForbiddenOrders)
            yield return $"{site.ForbiddenOrders} orders had to be refused, but {errors} are errors";

        int CountAt(string path) => requests.Count(request => request.Target.Split('?')[0] == path);
    }
}
