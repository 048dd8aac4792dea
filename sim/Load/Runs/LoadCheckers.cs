using Hyperscale.Det.Sim.Load.Browsing;
using Hyperscale.Det.Sim.Load.Checkers;
using Hyperscale.Det.Sim.Load.Log;

namespace Hyperscale.Det.Sim.Load.Runs;

/// <summary>The rules about loads.</summary>
internal static class LoadCheckers
{
    /// <summary>The rule about verdicts that rest on several runs: <c>limit</c> and <c>--baseline</c>.
    /// </summary>
    public const string Judgements = "judgements";

    /// <summary>The rule that compares a run with its healthy twin.</summary>
    public const string Twins = "twins";

    public static IEnumerable<string> Names =>
        [.. Create().Select(one => one.Name), BrowserChecker.Rule, HostsChecker.Rule, Judgements, Twins];

    /// <summary>Those that judge one run. A wrong request explains wrong counts, so causes come first.
    /// </summary>
    public static IReadOnlyList<ILoadChecker> Create() =>
    [
        new RequestsChecker(),
        new ValuesChecker(), new Traces(),
        new Counts(),
        new Times(),
        new NoSpuriousErrors(),
        new Shape(),
        new Bounds(),
        new RightAnswer(),
    ];
}
