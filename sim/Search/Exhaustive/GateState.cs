using System.Runtime.CompilerServices;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Sim.Search.Exhaustive;

/// <summary>Limits of an exploration of gates.</summary>
/// <param name="HasSlowDisks">Whether syncs can also be late after the last crash.</param>
internal sealed record GateBounds(
    int Gates, int Submissions, int CrashesMax, int LossesMax, int TicksMax, bool HasSlowDisks)
{
    public const int GatesMax = 3;
}

/// <summary>The state of all gates, of the network, and of what was promised.</summary>
/// <remarks>A struct, because a search makes many millions of them.</remarks>
internal struct GateState
{
    /// <summary>Numbers of the gates' states.</summary>
    public InlineArray3<int> Gates;

    /// <summary>Numbers of the queues of letters; see <see cref="GateLetter.Link"/>.</summary>
    public InlineArray9<int> Links;

    /// <summary>Hash of the committed entry at each op, from 1.</summary>
    public ulong[] Committed;

    public KeyRules Key;
    public GatePhase Phase;
    public byte Submissions;
    public byte Crashes;
    public byte Losses;
    public byte Ticks;

    public readonly ulong Print()
    {
        var print = default(Fingerprint);
        foreach (var gate in Gates) print.Add((long)gate);
        foreach (var link in Links) print.Add((long)link);
        // The hash of an entry covers the entries before it.
        print.Add(Committed.Length == 0 ? 0 : Committed[^1]);
        Key.AddTo(ref print);
        print.Add([(byte)Phase, Submissions, Crashes, Losses, Ticks]);
        return print.Value;
    }
}

internal enum GatePhase : byte
{
    /// <summary>The gates start their first view, in one fixed order.</summary>
    Electing,

    /// <summary>The leader gets its lease, in one fixed order.</summary>
    Leasing,

    /// <summary>Submissions and faults come, in every order.</summary>
    Open,
}
