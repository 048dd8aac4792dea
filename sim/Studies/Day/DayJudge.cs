using Hyperscale.Det.Decisions.RouteLearning;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results;

namespace Hyperscale.Det.Sim.Studies.Day;

/// <summary>What a decision has blamed, throttled or killed without cause.</summary>
/// <param name="Ad">The decision's number.</param>
public sealed record FalseBlame(int Ad, Instant At, string Text);

/// <summary>A decision has sent a new job to another datacenter than it would have got.</summary>
/// <param name="LeftTrouble">Whether the job would have met a trouble in that one.</param>
/// <param name="MetTrouble">Whether it has a trouble in the one that it got.</param>
public sealed record DayMove(int Ad, bool LeftTrouble, bool MetTrouble);

/// <summary>Holds what the decisions do against the day's troubles.</summary>
internal sealed class DayJudge(DayWorld world)
{
    // The jobs behind a finding may have run a while before it.
    private static readonly Duration BlameMax = Duration.FromMinutes(40);

    private readonly List<FalseBlame> _blames = [];
    private readonly List<DayMove> _moves = [];

    // All gates tell the same finding, and a gate that restarts tells it again.
    private readonly HashSet<(string Datacenter, string Host)> _findings = [];

    public IReadOnlyList<FalseBlame> FalseBlames => _blames;

    public IReadOnlyList<DayMove> Moves => _moves;

    private Instant Since => world.Now - BlameMax;

    /// <summary>A gate says that a host does worse from the datacenter, or no longer does.</summary>
    public void OnJudged(string datacenter, string host, bool isBlamed)
    {
        if (!isBlamed) _findings.Remove((datacenter, host));
        if (!isBlamed || !_findings.Add((datacenter, host))) return;

        var target = world.Plan.Targets.FirstOrDefault(
            one => host.Contains($"{one.Number}.test", StringComparison.Ordinal));
        var hadTrouble = world.Log.WasStarved(datacenter, Since) || ListTroubles(datacenter, Since).Any(
            trouble => !trouble.DelaysJobs && (target is null || (trouble.Target ?? target) == target));
        if (!hadTrouble) Add(DecisionNote.Slo, $"{datacenter} is blamed for {target?.Host ?? host}");
    }

    public void OnRouted(DayJob job, RoutingDecision decision)
    {
        if (decision.Ranking.Count == 0) return;
        var chosen = decision.LastPrimary.Name;
        var avoided =
            decision.ListPassedBy(RoutingReason.Finding, RoutingReason.LastJob, RoutingReason.Prediction);
        if (avoided.MinBy(place => place.Score.Score) is { Name: var left })
            _moves.Add(new DayMove(DecisionNote.Slo, Spoils(left, job.Work), Spoils(chosen, job.Work)));
        if (decision.Delaying is { Name: var delaying })
            _moves.Add(new DayMove(DecisionNote.Learning, Delays(delaying), Delays(chosen)));
    }

    /// <summary>A guard has throttled or killed the workload.</summary>
    public void OnGuarded(DayLoad load)
    {
        if (!load.Job.RunsAway) Add(DecisionNote.Guards, $"a guard acts on {load.Job}");
    }

    private bool Spoils(string datacenter, DayWork work) =>
        ListTroubles(datacenter, world.Now).Any(trouble => trouble.Kind == TroubleKind.NoProgram
            ? work.Kind == WorkKind.Script
            : !trouble.DelaysJobs && work.SendsRequests && (trouble.Target ?? work.Target) == work.Target);

    private bool Delays(string datacenter) =>
        ListTroubles(datacenter, world.Now).Any(trouble => trouble.DelaysJobs);

    private IEnumerable<Trouble> ListTroubles(string datacenter, Instant since) => world.Plan.Troubles
        .Where(trouble => trouble.Datacenter == datacenter)
        .Where(trouble => trouble.From <= world.Now && trouble.Until > since);

    // A guard acts several times on one job.
    private void Add(int ad, string text)
    {
        if (!_blames.Exists(blame => blame.Text == text && blame.At >= Since))
            _blames.Add(new FalseBlame(ad, world.Now, text));
    }
}
