using System.Globalization;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Sim.Load.Log;

namespace Hyperscale.Det.Sim.Load.Interpreter;

/// <summary>Counters, rows and accounts are used one after the other.</summary>
internal static class Turns
{
    /// <summary>How a workflow with a counter or a file of its own has skipped values; null if none has.
    /// </summary>
    public static string? Skipped(LoadOutcome outcome, Interpretation found)
    {
        if (!outcome.IsLossless || found.Unsteady.Count > 0) return null;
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
    public static string? OfAccounts(Interpretation found) => (
        from runs in found.Runs.GroupBy(run => run.User.Timing)
        let workflow = runs.First().User.Workflow
        let files = workflow.Lasting.Select(name => found.Job.Sources[name]).Where(one => one.IsData).ToList()
        where workflow.HasRate && runs.Key.Life.Loops == 1 && files.Count > 0
        // A user is busy until its WebSocket has closed, and the log does not say when that is.
        where WorkflowScript.Flat([.. workflow.Setup, .. workflow.Steps]).All(one => one["webSocket"] is null)
        select Unfair([.. runs], found) ?? TooFew([.. runs], files, found))
            .FirstOrDefault(fault => fault is not null);

    private static string? Unfair(List<WalkedIteration> runs, Interpretation found)
    {
        var (user, pairs) = (runs[0].User, WalkedIteration.Successive(runs).ToList());
        var waits = pairs.ConvertAll(pair => (Run: pair.First, Until: pair.Second.Begin.From));
        // Unless its session or its requests can get lost, a user stays free after its last run.
        if (found.IsLossless && !found.Unsteady.Contains(user.Timing) && user.Workflow.ShowsEachRun
            && user.Workflow.Json["setupAgain"] is null)
            waits.AddRange(runs.GroupBy(run => run.User).Select(own => (own.Last(), Instant.Never)));
        waits.RemoveAll(wait => wait.Run.Flow is Flow.Missing or Flow.Doubtful);
        // A run that waited for its user's setup has begun with that setup.
        return pairs
            .Where(pair => waits.Exists(wait =>
                wait.Run.Begin.To < (pair.First.Setup ?? pair.First.Begin).From
                && wait.Run.Free < pair.Second.Begin.From && pair.Second.Begin.To < wait.Until))
            .Select(pair => $"the run of '{user.Workflow.Name}' at {pair.Second.Begin.To} did not go to the "
                + "free user whose last run began first")
            .FirstOrDefault();
    }

    private static string? TooFew(List<WalkedIteration> runs, List<ValueSource> files, Interpretation found)
    {
        var (workflow, timing) = (runs[0].User.Workflow, runs[0].User.Timing);
        if (!found.IsLossless || found.Unsteady.Contains(timing) || !workflow.ShowsEachRun) return null;
        if (files.Exists(file => file.Pick == "unique" && !IsOwn(file, workflow))) return null;
        // No new user starts while most are refused in their first runs. That takes three of them.
        if (workflow.Json["setupAgain"]?["status"] is not null
            && runs.Count(run => run is { Setup: not null, Flow: Flow.Failed }) >= 3)
            return null;
        var workers = (int?)workflow.Json["workers"] ?? 1;
        var generators = workers * ((int?)found.Job.Json["datacenters"]?["count"] ?? 1);
        var usersMax = ((int?)workflow.Json["maxVus"] ?? 1000) / workers;
        var rows = Math.Min(files.Min(file => file.Rows.Count) / generators, usersMax);
        var users =
            found.Draws.Where(draw => draw.User.Timing == timing).DistinctBy(draw => draw.User).Count();
        // No further user logs in while a run waits for its user's setup, nor with the last run.
        var waiting = runs.FindAll(run => run.Begin.From <= run.Setup?.To);
        var logins = runs.Count(run => !waiting.Exists(other =>
            other.Setup!.Value.From <= run.Begin.To && run.Begin.From <= other.Begin.To));
        return users < Math.Min(rows, logins - 1)
            ? $"the {runs.Count} runs of '{workflow.Name}' used only {users} of {rows} accounts"
            : null;
    }

    private static bool IsOwn(ValueSource source, WorkflowScript workflow) => workflow.Job.Workflows
        .TrueForAll(other => source.IsIn(other.Json.ToJsonString()) == (other == workflow && !other.IsOnce));
}
