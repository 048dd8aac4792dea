using System.Globalization;
using Hyperscale.Det.Sim.Load.Log;

namespace Hyperscale.Det.Sim.Load.Interpreter;

/// <summary>Counters, rows and accounts are used one after the other.</summary>
internal static class Turns
{
    /// <summary>How a workflow with a counter or a file of its own has skipped values; null if none has.
    /// </summary>
    public static string? Skipped(LoadOutcome outcome, Interpretation found)
    {
        if (!outcome.IsLossless || found.Doubts > 0) return null;
        var ofRuns = found.Draws.Where(draw => draw.Holder == Holder.Run);
        foreach (var draws in ofRuns.GroupBy(draw => draw.Source.Name))
        {
            var (source, workflow) = (draws.First().Source, draws.First().User.Workflow);
            if (!(source.Has("counter") || source.Pick is "unique" or "inOrder") || !IsOwn(source, workflow))
                continue;
            var lives = outcome.Generators.Where(life => life.Workflow == workflow.Name).ToList();
            var runs = found.Runs.Count(run => run.User.Workflow == workflow);
            var datacenters = lives.DistinctBy(life => life.Datacenter).Count();
            var isWhole = lives is [{ Loops: 1 }]
                || (source.Pick == "unique" && runs == (long?)workflow.Json["iterations"] * datacenters);
            if (!isWhole || !workflow.ShowsEachRun || runs != draws.Count()
                || (lives.Count > 1 && workflow.Json["firstRun"] is not null))
                continue;
            var first = (long?)workflow.Json["firstRun"] ?? 0;
            var wanted = Enumerable.Range(0, draws.Count()).Select(run => source.IsData
                ? 1 + ((first + run) % source.Rows.Count)
                : (long)source.Json["counter"]! + first + run).Order();
            var got = draws.Select(draw => long.Parse(draw.Value, CultureInfo.InvariantCulture)).Order();
            if (!wanted.SequenceEqual(got))
                return $"the {runs} runs of '{workflow.Name}' must take the values of {source.Name} in "
                    + $"order, but took {Texts.Shown(string.Join(' ', got))}";
        }

        return null;
    }

    /// <summary>How a workflow with a rate has kept to some of its accounts; null if none has.</summary>
    public static string? OfAccounts(LoadOutcome outcome, Interpretation found)
    {
        if (!outcome.IsLossless || found.Doubts + found.FailedSetups + found.Disagreements.Count > 0)
            return null;
        foreach (var runs in found.Runs.GroupBy(run => run.User.Timing))
        {
            var (workflow, life) = (runs.First().User.Workflow, runs.Key.Life);
            var files =
                workflow.Lasting.Select(name => found.Job.Sources[name]).Where(one => one.IsData).ToList();
            if (!workflow.HasRate || life.Loops > 1 || files is not [var file] || !IsOwn(file, workflow))
                continue;
            var workers = (int?)workflow.Json["workers"] ?? 1;
            var generators = workers * ((int?)found.Job.Json["datacenters"]?["count"] ?? 1);
            var rows =
                Math.Min(file.Rows.Count / generators, ((int?)workflow.Json["maxVus"] ?? 1000) / workers);
            var users = found.Draws.Count(draw => draw.User.Timing == runs.Key && draw.Source == file);
            // A user that would log in with the last run could take no run.
            if (users < Math.Min(rows, runs.Count() - 1) && workflow.ShowsEachRun)
                return $"the {runs.Count()} runs of '{workflow.Name}' used only {users} of {rows} accounts";
            var waits = runs.GroupBy(run => run.User).SelectMany(user => user.Zip(user.Skip(1)))
                .Where(wait => wait.Second.FollowsRun).ToList();
            foreach (var (before, run) in waits)
                if (waits.Exists(other => other.First.Begin.To < before.Begin.From
                    && other.First.Free < run.Begin.From && run.Begin.To < other.Second.Begin.From))
                    return $"the run of '{workflow.Name}' at {run.Begin.To} did not go to the free user "
                        + "whose last run began first";
        }

        return null;
    }

    private static bool IsOwn(ValueSource source, WorkflowScript workflow) => workflow.Job.Workflows
        .TrueForAll(other => source.IsIn(other.Json.ToJsonString()) == (other == workflow && !other.IsOnce));
}
