using System.Net;
using System.Text;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Shell.Load.Generator.Sockets;
using Hyperscale.Det.Shell.Platform.Ports;
using Hyperscale.Det.Sim.Load.Log;
using Hyperscale.Det.Sim.Load.Network;

namespace Hyperscale.Det.Sim.Load.World;

/// <summary>The computer of one generator.</summary>
internal sealed class VirtualHost(LoadPlan plan, Internet internet, Processor processor) : ILoadHost
{
    private readonly VirtualSockets _sockets = new(internet, processor, plan.Machines.SocketsMax);
    private readonly Rng _rng = Rng.Stream(plan.Seed, "keys", n: (ulong)internet.Log.Kernels.Count);

    public int Generator => _sockets.Generator;

    public ISockets Sockets => _sockets;

    public long Nanoseconds => processor.ReadClock().Nanoseconds;

    public WallTime Wall => WorldClock.WallAt(internet.Agenda.Now);

    public long? OpenFilesMax => plan.Machines.SocketsMax;

    /// <summary>Steps that run once have one user, and no real computer gives them a second loop.</summary>
    public bool IsOnce { get; init; }

    public int Processors => 2;

    public int LoopsMin => IsOnce ? 1 : plan.Machines.Loops;

    public IDisposable Follow(string name, Func<IPAddress[], Duration> take)
    {
        var following = new Following();
        Ask();
        return following;

        void Ask()
        {
            var asked = internet.Agenda.Now;
            internet.Agenda.After(plan.Network.LookUp, () =>
            {
                if (following.IsOver) return;
                var found = internet.Names.LookUp(name);
                List<string> texts = [.. found.Select(address => address.ToString())];
                internet.Agenda.Traced?.Tell(
                    $"generator {Generator} finds {name}: {string.Join(' ', texts)}");
                internet.Log.LookUps.Add(new NameLookUp(Generator, name, asked, internet.Agenda.Now, texts));
                internet.Agenda.After(take(found), Ask);
            });
        }
    }

    public byte[]? ReadFile(string? directory, string name)
    {
        if (!plan.Job.Files.TryGetValue(name, out var text)) return null;
        _sockets.ReadFiles.Add(Encoding.UTF8.GetBytes(text));
        return _sockets.ReadFiles[^1];
    }

    public void FillRandom(Span<byte> bytes)
    {
        foreach (ref var one in bytes) one = (byte)_rng.Below(256);
    }

    private sealed class Following : IDisposable
    {
        public bool IsOver { get; private set; }

        public void Dispose() => IsOver = true;
    }
}
