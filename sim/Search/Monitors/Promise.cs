using Hyperscale.Det.Kernel;
using Microsoft.Coyote.Runtime;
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

/// <summary>The monitors of one schedule. Each begins with its first fact.</summary>
/// <param name="only">The name of the only one that runs; null for all.</param>
internal sealed class Promises(ICoyoteRuntime runtime, string? only)
{
    private readonly HashSet<Type> _registered = [];
    private readonly HashSet<string> _told = [];

    /// <summary>Stands for the state of all monitors, because that follows from the set of facts.</summary>
    public ulong Fingerprint { get; private set; }

    /// <summary>Gets each new fact in words; null if nobody reads them.</summary>
    public Action<string>? Narrator { get; init; }

    public void Tell<TPromise>(Fact<TPromise> fact)
        where TPromise : Promise
    {
        if (only is not null && only != typeof(TPromise).Name) return;
        var text = fact.ToString();
        if (_told.Add(text))
        {
            Fingerprint ^= Rng.Mix(Rng.HashText(text));
            Narrator?.Invoke($"    {typeof(TPromise).Name} sees: {text}");
        }

        if (_registered.Add(typeof(TPromise))) runtime.RegisterMonitor<TPromise>();
        runtime.Monitor<TPromise>(fact);
    }
}
