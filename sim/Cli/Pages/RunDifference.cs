using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Sim.Cli.Pages;

/// <summary>Where two runs first differ, as indexes of steps.</summary>
/// <param name="Step">The first with another time, node, input, verdict or effects; -1 for none.</param>
/// <param name="State">An earlier one that left another state behind; -1 for none.</param>
internal sealed record RunDifference(int Step, int State, string Text)
{
    public static RunDifference Of(
        List<(long At, ulong Step, ulong State)> a, List<(long At, ulong Step, ulong State)> b)
    {
        var equal = a.Zip(b).TakeWhile(pair => pair.First.Step == pair.Second.Step).Count();
        var state = Enumerable.Range(0, equal).FirstOrDefault(i => a[i].State != b[i].State, -1);
        var step = equal == a.Count && equal == b.Count ? -1 : equal;
        var text = step < 0 ? "the runs take the same steps" : $"the runs first differ in {Name(step)}";
        return new RunDifference(
            step, state, state < 0 ? text : $"{text}; a state differs after {Name(state)}");

        string Name(int i) =>
            $"step {i + 1}, at {new Instant(a.Skip(i).Take(1).Concat(b.Skip(i).Take(1)).Min().At)}";
    }
}
