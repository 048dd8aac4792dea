using System.Text.Json.Nodes;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results;
using Hyperscale.Det.Sim.Load.Interpreter;
using Hyperscale.Det.Sim.Load.Jobs;
using Hyperscale.Det.Sim.Load.Log;

namespace Hyperscale.Det.Sim.Load.Browsing;

/// <summary>Users send what a browser would: the assets that their caches lack, the fields of forms, and
/// parallel requests at once. The report counts assets and groups apart, and has the groups' times.</summary>
internal sealed class BrowserChecker(BrowsedSite site) : ILoadChecker
{
    public const string Rule = "browser";

    private const int ConnectionsMax = 6;
    private const int StreamsMax = 100;

    public string Name => Rule;

    public long Judged { get; private set; }

    public string? Check(LoadOutcome outcome)
    {
        // A cancel can come before the load.
        if (outcome.Generators is []) return null;

        var workflow = JsonNode.Parse(outcome.Job.Text)!["workflows"]![0]!;
        var faults =
            outcome.Wire.Violations.Concat(OfSockets(outcome, workflow)).Concat(OfLeastCounts(outcome));
        if (outcome.IsLossless && outcome.Log.All(one => one.Answered is not null))
            faults = faults.Concat(OfUsers(outcome, workflow)).Concat(OfCounts(outcome))
                .Concat(OfNamedAssets(outcome));
        return faults.FirstOrDefault();
    }

    private static IReadOnlyList<StepStats> RowsOf(AttemptStats stats, StepRole role) =>
        stats.Apart.FirstOrDefault(one => one.Role == role)?.Steps ?? [];

    private static IEnumerable<string> OfSockets(LoadOutcome outcome, JsonNode workflow)
    {
        var kernel = outcome.Wire.Kernels[0];
        if (kernel.OpenSockets > 0) yield return $"the generator has left {kernel.OpenSockets} sockets open";

        // A socket that finds no port is open for a moment.
        if (workflow["http"]!["version"] is null && (int?)workflow["vus"] is { } users
            && kernel.OpenSocketsMax > (users * ConnectionsMax * LoadJob.Hosts.Count) + 2)
            yield return $"the generator had {kernel.OpenSocketsMax} sockets open for {users} users";
    }

    // These hold whatever was lost on the way.
    private static IEnumerable<string> OfLeastCounts(LoadOutcome outcome)
    {
        var stats = outcome.Report.Totals.Stats;
        foreach (var same in outcome.Log.GroupBy(
            one => (IsAsset: BrowserLog.IsAsset(one), Step: UserLog.StepOf(one))))
        {
            var rows = same.Key.IsAsset
                ? RowsOf(stats, StepRole.Assets)
                : stats.Steps.Concat(RowsOf(stats, StepRole.Setup));
            var row = rows.Single(one => one.Name == same.Key.Step);
            var (taken, good) = (same.Count(), same.Count(one => one.Response?.Status < 400));
            if (row.Requests < taken || row.Succeeded.Count > good)
                yield return $"{same.Key} has {row.Requests} requests and {row.Succeeded.Count} successes, "
                    + $"but servers took {taken} and answered {good} well";
        }
    }

    private static IEnumerable<string> OfCounts(LoadOutcome outcome)
    {
        var (steps, assets, stats) =
            (new BrowsedCounts("step"), new BrowsedCounts("assets of"), outcome.Report.Totals.Stats);
        foreach (var logged in outcome.Log)
            (BrowserLog.IsAsset(logged) ? assets : steps)
                .Add(UserLog.StepOf(logged), logged.Response!.Status >= 400);

        var faults = steps.Compare([.. stats.Steps, .. RowsOf(stats, StepRole.Setup)])
            .Concat(assets.Compare(RowsOf(stats, StepRole.Assets)));
        var (requests, errors) =
            (stats.Steps.Sum(step => step.Requests), stats.Steps.Sum(step => step.Errors));
        var plotted = stats.Timeline.Intervals.Sum(one => one.Requests);
        return (stats.Requests, stats.Errors, plotted) == (requests, errors, requests)
            ? faults
            : faults.Append("the totals are not the sum of the steps");
    }

    private static IEnumerable<string> OfNamedAssets(LoadOutcome outcome)
    {
        var named = outcome.Report.Totals.Stats.Assets;
        var statuses = outcome.Log.Where(BrowserLog.IsAsset).ToLookup(
            logged => BrowserLog.UrlOf(logged).GetLeftPart(UriPartial.Path),
            logged => logged.Response!.Status);
        foreach (var asset in named)
        {
            var (asked, failed) = (statuses[asset.Url].Count(), statuses[asset.Url].Count(IsFailure));
            if (asset.Requests > asked || asset.Errors > failed)
                yield return $"{asset.Url} has {asset.Requests} requests and {asset.Errors} errors, but the "
                    + $"log {asked} and {failed}";
        }

        if (statuses.Any(asset => asset.Any(IsFailure)) && named.All(asset => asset.Errors == 0))
            yield return "assets have failed, but the report names none of them";

        static bool IsFailure(int status) => status >= 400;
    }

    private IEnumerable<string> OfUsers(LoadOutcome outcome, JsonNode workflow)
    {
        var (groups, timing, cut) = (new BrowsedCounts("group"), new Timing(outcome, 0), 0);
        var endsAt =
            timing.Life.Began + (JobScript.DurationOf(workflow["duration"]) ?? Duration.FromMinutes(10));
        var width = workflow["http"]!["version"] is null ? ConnectionsMax : StreamsMax;
        foreach (var user in outcome.Log.GroupBy(one => one.Request.Header(JobHeaders.User)))
        {
            try
            {
                new BrowserWalk(workflow, site, new BrowserLog([.. user], timing, width, endsAt), groups)
                    .Walk();
            }
            catch (CutOffException)
            {
                cut++;
            }
            catch (DisagreementException disagreement)
            {
                return [$"user {user.Key}: {disagreement.Message}"];
            }
        }

        Judged += outcome.Log.Count;
        return groups.Compare(outcome.Report.Totals.Stats.Groups, cut, isTimed: true);
    }
}
