using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Sim.Load.Network;
using Hyperscale.Det.Sim.Load.Servers;

namespace Hyperscale.Det.Sim.Load.World;

/// <summary>Draws the servers, the network and the faults around a job.</summary>
/// <remarks>Half of the worlds are only odd: their servers answer all that they read, so the strict rules
/// judge them. The others also have faults.</remarks>
internal sealed class WorldDraw(Rng rng, LoadPlan calm)
{
    private static readonly LoadFaultKind[] Kinds = Enum.GetValues<LoadFaultKind>();

    private readonly JobSpec _job = JobRun.Read(calm.Job);
    private readonly bool _isRough = rng.Chance(1, 2);

    public LoadPlan Draw()
    {
        var network = DrawNetwork();
        return calm with
        {
            Network = network,
            Servers = WithTrouble(DrawServers(network)),
            Machines = DrawMachines(),
            Faults = [.. DrawKinds().Select(kind => DrawFault(kind, network)).OrderBy(fault => fault.At)],
        };
    }

    // Users whose connections fail try again after one round trip, so a rough world needs a long one.
    private NetworkPlan DrawNetwork() => new()
    {
        RoundTrip = _isRough ? Milliseconds(5, 10, 20, 60) : Milliseconds(1, 2, 10, 40),
        Jitter = Sometimes(2) ? Duration.FromMicroseconds(rng.Pick([50, 500, 3000])) : Duration.Zero,
        CutsPerMille = Sometimes(2) ? rng.Pick([100, 400, 700]) : 0,
        LossesPerMille = Sometimes(_isRough ? 3 : 5) ? rng.Pick([5, 20, 60]) : 0,
        SendBufferBytes = Sometimes(3) ? rng.Pick([200, 4096, 65_536]) : 4 << 20,
        Addresses = Sometimes(2) ? (int)rng.Between(2, 4) : 1,
        HasSecondFamily = Sometimes(6),
        RotatesAddresses = Sometimes(4),
        LookUp = Duration.FromMicroseconds(rng.Pick([50, 300, 300, 20_000])),
    };

    private ServerPlan DrawServers(NetworkPlan network) => new()
    {
        Latency = Milliseconds(2, 8, 20, 50),
        Spread = Milliseconds(0, 1, 10, 40),
        BodyDelay = Sometimes(4) ? Milliseconds(1, 30) : Duration.Zero,
        EndDelay = Milliseconds(0, 1, 20, 20, 400),
        IdleTimeout = Sometimes(2) ? DrawIdleTimeout(network) : null,
        CrossingsPerMille = Sometimes(4) ? rng.Pick([30, 300]) : 0,
        RequestsMax = Sometimes(3) ? rng.Pick([1, 2, 3, 9, 10, 20]) : null,
        AnnouncesClose = Sometimes(2),
        IsTerse = Sometimes(2),
        Says408 = Sometimes(2),
        RaritiesPerMille = Sometimes(2) ? rng.Pick([50, 400]) : 0,
        UntilClosePerMille = Sometimes(6) ? rng.Pick([100, 1000]) : 0,
        ProxyCloses = Sometimes(3),
        StreamsMax = Sometimes(3) ? rng.Pick([1, 2, 3]) : 100,
        WindowBytes = Sometimes(3) ? rng.Pick([100, 4096, 65_535]) : 1 << 20,
        HeaderTableBytes = Sometimes(4) ? rng.Pick([0, 100, 65_536]) : 4096,
        ResetsMax = rng.Pick([150, 1000]),
    };

    // A request meets the close on its way if the server waits a little longer than its user pauses.
    private Duration DrawIdleTimeout(NetworkPlan network)
    {
        List<Duration> pauses =
        [
            .. _job.Workflows.SelectMany(one => one.Scenario?.Steps ?? [])
                .Where(step => step.Think is not null)
                .Select(step => rng.Between(step.Think!.From, step.Think.To)),
            .. _job.Workflows.Where(one => one.Rate is not null)
                .Select(one => Duration.FromSeconds(1000) / Math.Max(1, one.Rate!.Value.Thousandths)),
        ];
        return pauses.Count > 0 && !Sometimes(3)
            ? rng.Pick(pauses) + rng.Between(network.RoundTrip / 10, network.RoundTrip)
            : Milliseconds(10, 100, 1000);
    }

    private ServerPlan WithTrouble(ServerPlan servers)
    {
        if (!_isRough) return servers;
        var workflow = rng.Pick(_job.Workflows);
        var step = workflow.Scenario is { Steps: { Count: > 1 } steps }
            ? $"{workflow.Name}/{rng.Pick(steps).Name}"
            : workflow.Name;
        return servers with
        {
            Capacity = Sometimes(6) ? rng.Pick([5, 20, 60]) : null,
            ShedsLoad = Sometimes(2),
            Steps =
                Sometimes(5) ? [new StepFault(step, Milliseconds(0, 100, 800), rng.Pick([0, 300]))] : [],
            BodyBytesMax = Sometimes(8) ? rng.Pick([20, 1000]) : null,
        };
    }

    private MachinePlan DrawMachines() => new()
    {
        Loops = Sometimes(4) ? 2 : 1,
        Call = Duration.FromNanoseconds(rng.Pick([300, 2000, 8000])),
        LateWakesPerMille = Sometimes(4) ? rng.Pick([20, 200, 700]) : 0,
        StalledTurnsPerMille = Sometimes(6) ? rng.Pick([20, 200]) : 0,
        StallMax = Milliseconds(3, 30, 80),
        SocketsMax = _isRough && Sometimes(10) ? rng.Pick([1, 2, 4]) : null,
    };

    private IEnumerable<LoadFaultKind> DrawKinds()
    {
        LoadFaultKind[] harmless =
            [LoadFaultKind.Reload, LoadFaultKind.FewerStreams, LoadFaultKind.NamesMove];
        if (Sometimes(3)) yield return rng.Pick(harmless);
        for (var left = _isRough ? rng.Between(1, 3) : 0; left > 0; left--) yield return rng.Pick(Kinds);
    }

    private LoadFault DrawFault(LoadFaultKind kind, NetworkPlan network)
    {
        // Iterations end a load long before its duration does.
        var span = _job.Workflows.Max(one => one.Iterations is null ? one.Duration : Duration.FromSeconds(1));
        var at = Sometimes(5) ? Duration.Zero : Duration.FromMilliseconds(rng.Below(span.Milliseconds));
        return new LoadFault(kind, at, Milliseconds(30, 150, 400, 1200, 2500))
        {
            Address = network.Addresses > 1 && Sometimes(2) ? (int)rng.Below(network.Addresses) : null,
        };
    }

    private bool Sometimes(int oneIn) => rng.Chance(1, oneIn);

    private Duration Milliseconds(params int[] choices) => Duration.FromMilliseconds(rng.Pick(choices));
}
