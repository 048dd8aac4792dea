using Hyperscale.Det.Decisions.RouteLearning;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes.Gate.Datacenters;
using Hyperscale.Det.Results;

namespace Hyperscale.Det.Sim.Studies.Day;

/// <summary>What a decision has blamed, moved, throttled or killed without cause.</summary>
/// <param name="Ad">The decision's number.</param>
public sealed record FalseBlame(int Ad, Instant At, string Text);

/// <summary>Holds what the decisions do against the day's troubles and the targets' logs.</summary>
internal sealed class DayJudge(DayWorld world)
{
    // A finding holds for 30 minutes after the job that it is from.
    private static readonly Duration BlameMax = Duration.FromMinutes(40);

    private readonly List<FalseBlame> _blames = [];

    public IReadOnlyList<FalseBlame> FalseBlames => _blames;

    private Instant Since => world.Now - BlameMax;

    /// <summary>A gate says that a host is slower, or fails more often, from the datacenter.</summary>
    public void OnBlamed(string datacenter, string host)
    {
        var target = world.Plan.Targets.FirstOrDefault(
            one => host.Contains($"{one.Number}.test", StringComparison.Ordinal));
        if (!HadTrouble(datacenter, target))
            Add(DecisionNote.Slo, $"{datacenter} is blamed for {target?.Host ?? host}");
    }

    public void OnRouted(DayJob job, RoutingDecision decision)
    {
        foreach (var (left, _, why) in decision.Detours)
            if (why != DetourReason.Predicted && !HadTrouble(left, job.Work.Target)
                && !world.Log.WasBad(job.Work, left, Since) && !IsBlamed(left))
                Add(DecisionNote.Slo, $"work {job.Work.Number} leaves {left}, where it was not bad");
        if (new RoutingNotes(decision, [.. decision.Primaries]).Delaying is { } delaying
            && !ListTroubles(delaying).Any(one => one.DelaysJobs))
            Add(DecisionNote.Learning, $"{delaying} is blamed for a delay");
    }

    /// <summary>A guard has throttled or killed the workload.</summary>
    public void OnGuarded(DayLoad load)
    {
        if (!load.Job.RunsAway) Add(DecisionNote.Guards, $"a guard acts on {load.Job}");
    }

    private bool HadTrouble(string datacenter, DayTarget? target) => world.Log.WasStarved(datacenter, Since)
        || ListTroubles(datacenter)
            .Any(one => !one.DelaysJobs && (one.Target ?? target) == (target ?? one.Target));

    private IEnumerable<Trouble> ListTroubles(string datacenter) => world.Plan.Troubles
        .Where(one => one.Datacenter == datacenter && one.From <= world.Now && one.Until > Since);

    // The jobs that follow a false blame are not counted again.
    private bool IsBlamed(string datacenter) => _blames.Exists(one =>
        one.At >= Since && one.Text.StartsWith($"{datacenter} is blamed", StringComparison.Ordinal));

    // All gates say the same, for as long as it holds.
    private void Add(int ad, string text)
    {
        if (!_blames.Exists(one => one.Text == text && one.At >= Since))
            _blames.Add(new(ad, world.Now, text));
    }
}
