using Hyperscale.Det.Sim.Engine;

namespace Hyperscale.Det.Sim.Search.Coyote.Scheduling;

/// <summary>The rule that Coyote makes every choice of a run.</summary>
internal static class Uncontrolled
{
    public static CheckFailedException Runs() => Of("two runs with the same choices differ");

    public static CheckFailedException Of(string what) =>
        new("uncontrolled", $"{what}; Coyote must make every choice");
}
