using Hyperscale.Det.Sim.Search.Coyote;
using Microsoft.Coyote.Actors;
using Microsoft.Coyote.SystematicTesting;

namespace Hyperscale.Det.Tests.Exploration;

/// <summary>The suites as <c>coyote test</c> finds them.</summary>
/// <remarks>Coyote's tool cannot load all types of the simulator: the two have different versions of
/// System.CommandLine.</remarks>
public static class CoyoteMethods
{
    [Test]
    public static void DuplicateSubmissions(IActorRuntime runtime) => TestMethods.Run(runtime);

    [Test]
    public static void ViewChanges(IActorRuntime runtime) => TestMethods.Run(runtime);

    [Test]
    public static void Failures(IActorRuntime runtime) => TestMethods.Run(runtime);

    [Test]
    public static void GossipDelays(IActorRuntime runtime) => TestMethods.Run(runtime);

    [Test]
    public static void LostDatacenters(IActorRuntime runtime) => TestMethods.Run(runtime);

    [Test]
    public static void AllAtOnce(IActorRuntime runtime) => TestMethods.Run(runtime);
}
