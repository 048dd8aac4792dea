using Monitor = Microsoft.Coyote.Specifications.Monitor;

namespace Hyperscale.Det.Sim.Search.Monitors;

/// <summary>A monitor of Coyote that holds one promise to users. Its name is the name of the rule.</summary>
internal abstract class Promise : Monitor
{
    protected void Require(bool holds, string otherwise) =>
        Assert(holds, "{0}: {1}", GetType().Name, otherwise);
}

/// <summary>Something that has happened, for one monitor.</summary>
/// <param name="text">Says all that the monitor takes from it.</param>
internal abstract class Fact<TPromise>(string text) : Monitor.Event
    where TPromise : Promise
{
    public override string ToString() => text;
}
