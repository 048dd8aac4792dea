using Hyperscale.Det.Sim.Load.Checkers.Traffic;
using Hyperscale.Det.Sim.Load.Interpreter;
using Hyperscale.Det.Sim.Load.Jobs;
using Hyperscale.Det.Sim.Load.Log;

namespace Hyperscale.Det.Sim.Load.Checkers;

/// <summary>Connections are as new as the job wants them, and come from its addresses in turn.</summary>
internal static class ConnectionRules
{
    public static IEnumerable<string> Of(GeneratorTraffic generator, JobScript job)
    {
        var http = job.Workflows.Single(one => one.Name == generator.Life.Workflow).Json["http"];
        var age = JobScript.DurationOf(http?["maxConnectionAge"]) + generator.LongestStall;
        foreach (var connection in generator.Connections)
        {
            var runs = connection.Requests.Select(one => one.Logged?.Request).OfType<SiteRequest>()
                .DistinctBy(one => (one.Header(JobHeaders.User), one.Header(JobHeaders.Run)));
            if (http?["connectionPerRun"] is not null && runs.Count() > 1)
                yield return $"{generator} has used {connection} for several runs";
            if (connection.Requests is [var first, _, ..] and [.., var last]
                && last.Earliest - first.Sent.At > age + GeneratorTraffic.Slack)
                yield return $"{generator} has used {connection} when it was too old";
        }

        if (http?["sourceAddresses"] is null || generator.Kernel.Shortages > 0) yield break;
        var counts = WireConnection.OwnSources
            .Select(source => generator.Connections.Count(one => one.Source == source)).ToList();
        if (counts.Sum() < generator.Connections.Count
            || counts.Max() - counts.Min() > generator.Life.Loops + 1)
            yield return $"the source addresses of {generator} have {string.Join(" and ", counts)} of "
                + $"{generator.Connections.Count} connections";
    }
}
