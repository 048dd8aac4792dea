using Hyperscale.Det.Sim.Engine;
using Hyperscale.Det.Sim.Search.Small;

namespace Hyperscale.Det.Sim.Search.Coyote;

/// <summary>What schedules have met, up to the first one that breaks a rule.</summary>
internal sealed class Explored
{
    private readonly Dictionary<string, long> _reached = [];

    public int Schedules { get; private set; }

    /// <summary>Null if every rule held.</summary>
    public RunFailure? Failure { get; private set; }

    /// <summary>The schedule that broke the rule; null also if Coyote itself failed.</summary>
    public SmallPlan? Broken { get; private set; }

    /// <summary>How many schedules met the situation.</summary>
    public long Reached(string situation) => _reached.GetValueOrDefault(situation);

    public void Add(SmallPlan schedule, SmallResult result)
    {
        Schedules++;
        foreach (var (name, count) in result.Counts) _reached[name] = Reached(name) + Math.Sign(count);
        if (result.Failure is not null) (Failure, Broken) = (result.Failure, schedule);
    }

    public void Add(Explored later)
    {
        if (Failure is not null) return;
        Schedules += later.Schedules;
        foreach (var (name, count) in later._reached) _reached[name] = Reached(name) + count;
        (Failure, Broken) = (later.Failure, later.Broken);
    }

    public void Fail(string report) => Failure ??= new RunFailure("coyote", $"coyote: {report}", report);
}
