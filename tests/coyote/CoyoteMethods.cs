using Hyperscale.Det.Sim.Search.Coyote;
using Microsoft.Coyote.Actors;
using Microsoft.Coyote.SystematicTesting;
using Of = Hyperscale.Det.Sim.Search.Coyote.Suites;

namespace Hyperscale.Det.Tests.Exploration;

/// <summary>The suites as <c>coyote test</c> finds them.</summary>
/// <remarks>Coyote's tool cannot load all types of the simulator: the two have different versions of
/// System.CommandLine.</remarks>
public static class CoyoteMethods
{
    [Test]
    public static void DuplicateSubmissions(IActorRuntime runtime) =>
        TestMethods.Run(Of.DuplicateSubmissions.Suite, runtime);

    [Test]
    public static void ViewChanges(IActorRuntime runtime) =>
        TestMethods.Run(Of.ViewChanges.Suite, runtime);

    [Test]
    public static void Failures(IActorRuntime runtime) =>
        TestMethods.Run(Of.Failures.Suite, runtime);

    [Test]
    public static void GossipDelays(IActorRuntime runtime) =>
        TestMethods.Run(Of.GossipDelays.Suite, runtime);

    [Test]
    public static void LostDatacenters(IActorRuntime runtime) =>
        TestMethods.Run(Of.LostDatacenters.Suite, runtime);

    [Test]
    public static void AllAtOnce(IActorRuntime runtime) =>
        TestMethods.Run(Of.AllAtOnce.Suite, runtime);
}
