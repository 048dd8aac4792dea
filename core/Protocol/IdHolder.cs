using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Protocol;

public enum IdVerdict : byte
{
    Free,
    Taken,

    /// <summary>Ask again soon.</summary>
    Undecided,
}

/// <summary>The process that uses an id at a node. Decides whether another process gets the id.</summary>
/// <remarks>A host that has crashed closes no connection. So only a message that comes after the newcomer
/// shows that there are two processes.</remarks>
/// <param name="SilentFor">Since its last message.</param>
/// <param name="IsContested">Whether another process was refused the id before.</param>
public readonly record struct IdHolder(Hello Hello, Duration SilentFor, bool IsContested)
{
    /// <param name="waited">Since the newcomer's hello.</param>
    /// <param name="silenceMax">A running worker is heard several times within this time.</param>
    /// <param name="lease">How long the holder's load goes on without a manager.</param>
    public IdVerdict Judge(Hello newcomer, Duration waited, Duration silenceMax, Duration lease)
    {
        if (newcomer.IsOfProcess(Hello) || newcomer.Role == NodeRole.Client) return IdVerdict.Free;
        var isWorker = newcomer.Role == NodeRole.Worker;
        // A second worker keeps trying. It must not win while the holder only replaces a connection.
        if (isWorker && IsContested) return SilentFor < lease ? IdVerdict.Taken : IdVerdict.Free;
        // Gates and managers hear each other only at each heartbeat.
        if (SilentFor >= (isWorker ? silenceMax : lease)) return IdVerdict.Free;
        // The newcomer would not wait for a whole lease, so it asks again.
        if (waited > silenceMax) return IdVerdict.Taken;
        // The last messages of a process that has just ended may still have been on their way.
        return waited - SilentFor > silenceMax / 4 ? IdVerdict.Taken : IdVerdict.Undecided;
    }
}
