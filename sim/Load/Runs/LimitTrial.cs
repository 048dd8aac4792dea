using System.Diagnostics;
using System.Text;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results.LoadLimits;
using Hyperscale.Det.Results.Reports.Json;
using Hyperscale.Det.Sim.Load.Log;
using Hyperscale.Det.Sim.Load.Twins;
using Hyperscale.Det.Sim.Load.Verdicts;
using Hyperscale.Det.Sim.Load.World;

namespace Hyperscale.Det.Sim.Load.Runs;

/// <summary>The search of <c>hyperscale limit</c> finds a known capacity, and each step sends fresh
/// values.</summary>
/// <param name="Capacity">Runs a second.</param>
internal sealed record LimitTrial(ulong Seed, LoadJob Job, int Capacity, bool ShedsLoad) : ILoadCase
{
    // Two equal random values among some thousands are rare, but they occur.
    private const int ChanceHitsMax = 1;

    // Shorter trials do not show a small queue of exports.
    private Duration StepLength => Duration.FromSeconds(HasExports ? 10 : 2);

    // The target's queue takes the excess of a short step: 100 ms of it, or as much as p95Ms < 250 allows.
    // A queue of exports shows once it has grown by four in half of a trial and its warm-up.
    private decimal HeldMax => HasExports ? Capacity + (4 / 6m) : Capacity * (ShedsLoad ? 1.08m : 1.13m);

    // Datacenters send at the same instants, and the search ends within 5%.
    private decimal HeldMin => Capacity * 0.9m;

    /// <summary>For how many jobs the target is down after an overload.</summary>
    public int Downtime { get; init; }

    /// <summary>Whether the target answers at once, and queues exports that users poll.</summary>
    public bool HasExports { get; init; }

    public static LimitTrial DrawWithExports(ulong seed, Rng rng) =>
        new(seed, TwinJobs.ForLimit(rng), (int)rng.Between(3, 4), ShedsLoad: false) { HasExports = true };

    public static LimitTrial Draw(ulong seed, Rng rng) =>
        new(seed, VerdictJobs.ForLimit(rng), (int)rng.Between(30, 45), rng.Chance(1, 2))
        {
            Downtime = rng.Pick([0, 0, 1, 3]),
        };

    public IEnumerable<string> Troubles() =>
    [
        $"limit: the target makes {Capacity} items a second, and {(ShedsLoad ? "sheds" : "queues")} more",
        $"limit: after an overload, the target is down for {Downtime} jobs",
    ];

    public void Run(LoadRunner runner)
    {
        var jobs = new TrialJobs(JobRun.Read(Job), StepLength);
        var finish = Search(runner, jobs, jobs.LevelOf(Capacity * 3)!.Value);
        var held = finish.Held is { } level ? jobs.LoadOf(level) : 0;
        runner.Demand(
            LoadCheckers.Judgements,
            finish.Outcome == LimitOutcome.TargetLimit && held >= HeldMin && held <= HeldMax,
            $"limit ends with {finish.Outcome} at {jobs.Described(held)}; the capacity is {Capacity}");
    }

    private LimitEffect.Finish Search(LoadRunner runner, TrialJobs jobs, long levelMax)
    {
        var (nextRuns, cache, outbox) =
            (new NextIterations(), new HashSet<string>(), new Outbox<LimitEffect>());
        var config = new LimitConfig(jobs.UsualLevelMin(levelMax), levelMax, Pause: Duration.Zero);
        var (now, search, down) = (Instant.Zero, new LimitSearch(config, Instant.Zero), 0);
        for (LimitInput input = new LimitInput.Tick(); ; outbox.Clear())
        {
            search.Step(input, now, outbox);
            search.CheckInvariants();
            if (outbox.Effects is [LimitEffect.Finish finish]) return finish;
            (input, now) = outbox.Effects switch
            {
                [LimitEffect.RunJob job] => (RunStep(job), now),
                [] => (new LimitInput.Tick(), search.NextDeadline),
                _ => throw new UnreachableException($"unhandled {outbox[0]}"),
            };
        }

        LimitInput RunStep(LimitEffect.RunJob job)
        {
            var file = jobs.Write(Encoding.UTF8.GetBytes(Job.Text), job.Level, nextRuns.Of);
            var site = new LimitedSite(down > 0 ? 0 : Capacity, ShedsLoad, cache);
            var seed = Rng.Draw(Seed, "step", n: (ulong)job.Number);
            var queue = new Trouble(TroubleKind.Queues, "", 0, Duration.Zero, Trouble.Always);
            var outcome = runner.Run(
                seed, Job with { Text = Encoding.UTF8.GetString(file) },
                HasExports ? new TwinSite(seed, [], [queue], Capacity) : site);
            runner.Demand(
                LoadCheckers.Judgements, site.Hits <= ChanceHitsMax,
                $"job {job.Number} of limit asks for {site.Hits} items that the target has in its cache");
            var report = ReportJson.Of(outcome.Status);
            nextRuns.Add(report);
            var verdict = TrialReport.Read(report, outcome.Spec, jobs).Verdict;
            down = down > 0 ? down - 1 : verdict == LoadVerdict.Crossed ? Downtime : 0;
            return new LimitInput.JobEnded(job.Number, verdict);
        }
    }
}
