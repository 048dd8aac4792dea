using Hyperscale.Det.Sim.Search.Coyote.Scheduling;

namespace Hyperscale.Det.Tests.Exploration;

/// <summary>Where a search sends its faults.</summary>
public sealed class FaultAimTests
{
    private static readonly string[] Faults = ["loss", "crash", "delay"];

    [Fact]
    public void A_rare_kind_of_event_is_struck_as_often_as_a_frequent_one()
    {
        var strikes = Strike([.. Enumerable.Repeat("heartbeat", 100), "grant"]);

        var ofGrant = strikes.Count(strike => strike.Kind == "grant");
        Assert.InRange(ofGrant, 20, 200);
        Assert.InRange(strikes.Count(strike => strike.Kind == "heartbeat"), ofGrant - 5, ofGrant + 5);
    }

    [Fact]
    public void A_kind_gets_every_fault_before_it_gets_one_again()
    {
        var faults = Strike(["grant"]).Select(strike => strike.Fault).Take(30);

        Assert.All(faults.Chunk(Faults.Length), round => Assert.Equal(Faults.Order(), round.Order()));
    }

    /// <summary>Runs schedules with these events, and one fault in each.</summary>
    private static List<(string Kind, string Fault)> Strike(string[] events)
    {
        var aim = new FaultAim(seed: 1);
        List<(string Kind, string Fault)> strikes = [];
        for (var schedule = 0; schedule < 200; schedule++)
        {
            var left = 1;
            foreach (var kind in events)
            {
                if (!aim.IsDue(kind, weight: 1) || left == 0) continue;
                strikes.Add((kind, Faults[aim.ChooseFault(kind, Faults)]));
                left--;
            }

            aim.EndSchedule(left);
        }

        return strikes;
    }
}
