using Hyperscale.Det.Kernel;
using Hyperscale.Det.Sim.Load.Log;
using Hyperscale.Det.Sim.Load.Twins;
using Hyperscale.Det.Sim.Load.World;

namespace Hyperscale.Det.Sim.Load.Runs;

/// <summary>Several small troubles at once, close to the tolerance. The reported share of missing load is the
/// share of purchases that the log lacks, in both directions.</summary>
internal sealed record ShareTrial(ulong Seed, LoadJob Job, IReadOnlyList<Trouble> Causes) : ILoadCase
{
    private const decimal ErrorMax = 0.025m;

    // The job's threshold accepts this much of each wait.
    private static readonly Duration AcceptedWait = Duration.FromSeconds(2);

    public static ShareTrial Draw(ulong seed, Rng rng)
    {
        var hasRate = rng.Chance(1, 3);
        List<Trouble> causes = [Lasting(TroubleKind.Fails, rng.Between(0, 6))];
        var from = Duration.FromSeconds(rng.Between(5, 48));
        var length = Duration.FromMilliseconds(rng.Between(2000, 7000));
        if (hasRate) causes.Add(Lasting(TroubleKind.Queues, rng.Pick([0, 6, 9])));
        else causes.Add(new Trouble(TroubleKind.Pauses, "", 100, from, from + length));
        if (!hasRate && rng.Chance(1, 3)) causes.Add(Lasting(TroubleKind.RefusesLogins, 15));
        return new ShareTrial(seed, TwinJobs.ForShares(hasRate, rng), causes);

        static Trouble Lasting(TroubleKind kind, long percent) =>
            new(kind, TwinSite.Pay, (int)percent, Duration.Zero, Trouble.Always);
    }

    public IEnumerable<string> Troubles() => Causes.Select(cause => $"second run: {cause}");

    public void Run(LoadRunner runner)
    {
        var workflow = JobRun.Read(Job).Workflows[0];
        var demand = workflow.Rate?.Thousandths / 1000 ?? 0;
        var all = new LoggedWork(runner.Run(Seed, Job, new TwinSite(Seed, [], [], demand)));
        var run = runner.Run(Seed, Job, new TwinSite(Seed, [], Causes, demand));
        var less = new LoggedWork(run);
        var lost = 1 - ((decimal)less.CountPurchases(Duration.Zero, Trouble.Always)
            / all.CountPurchases(Duration.Zero, Trouble.Always));
        if (workflow.Vus is { } users)
            lost -= (decimal)(SumAccepted(less) - SumAccepted(all)) / users / workflow.Duration.Milliseconds;
        var told = run.Report.Missing.Sum(one => one.Millionths) / 1e6m;
        runner.Demand(
            LoadCheckers.Twins, Math.Abs(told - lost) <= ErrorMax,
            $"the report lacks {told:0.0%} of the load, and the log {lost:0.0%}");
    }

    private static long SumAccepted(LoggedWork work) => work.Waits().Where(wait => wait > AcceptedWait / 10)
        .Sum(wait => Duration.Shorter(wait, AcceptedWait).Milliseconds);
}
