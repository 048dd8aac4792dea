using Hyperscale.Det.Sim.Engine;
using Microsoft.Coyote.SystematicTesting;

namespace Hyperscale.Det.Sim.Search.Coyote.Scheduling;

/// <summary>What schedules have met, up to the first one that breaks a rule.</summary>
internal sealed class Explored
{
    private readonly Dictionary<string, long> _reached = [];
    private readonly HashSet<ulong> _orders = [];

    public int Schedules { get; private set; }

    /// <summary>How many different orders of events they had, without the timers.</summary>
    public int Orders => _orders.Count;

    /// <summary>How many different states a complete search has met.</summary>
    public int States { get; private set; }

    /// <summary>Whether a complete search has stopped early, at its limit of schedules.</summary>
    public bool IsCutOff { get; set; }

    public TimeSpan Took { get; set; }

    /// <inheritdoc cref="ActorWorld.Bounds"/>
    public string Bounds { get; private set; } = "";

    /// <summary>Identifies how the first schedule went.</summary>
    public (ulong Order, ulong State) FirstState { get; private set; }

    /// <summary>Coyote's own report, with its coverage.</summary>
    public TestReport? Report { get; private set; }

    /// <summary>Null if every rule held.</summary>
    public RunFailure? Failure { get; private set; }

    /// <summary>The schedule that broke the rule; null if no single one did.</summary>
    public SavedSchedule? Broken { get; private set; }

    public static Explored Sum(List<Explored> parts)
    {
        var all = new Explored();
        parts.ForEach(all.Add);
        return all;
    }

    /// <summary>How many schedules met the situation.</summary>
    public long Reached(string situation) => _reached.GetValueOrDefault(situation);

    public void Add(Schedule schedule)
    {
        if (Schedules++ == 0 && schedule.IsOver)
        {
            FirstState = (schedule.Order, schedule.LastState);
            Bounds = schedule.World.Bounds;
        }

        _orders.Add(schedule.Order);
        foreach (var (name, count) in schedule.Stage.Rules.Counts)
            _reached[name] = Reached(name) + Math.Sign(count);
    }

    public void Conclude(TestReport report, int states) => (Report, States) = (report, states);

    /// <summary>Only the first failure counts.</summary>
    public void Fail(RunFailure failure, SavedSchedule? schedule = null)
    {
        if (Failure is null) (Failure, Broken) = (failure, schedule);
    }

    private void Add(Explored later)
    {
        Schedules += later.Schedules;
        _orders.UnionWith(later._orders);
        foreach (var (name, count) in later._reached) _reached[name] = Reached(name) + count;
        if (Report is null) Report = later.Report;
        else Report.Merge(later.Report);
        (Failure, Broken) = (later.Failure, later.Broken);
    }
}
