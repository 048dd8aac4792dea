using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Protocol;

public enum IdVerdict : byte
{
    Free,
    Taken,

    /// <summary>Ask again soon.</summary>
    Undecided,
}

/// <summary>The worker process that uses an id at a manager. Decides whether another process gets the
/// id.</summary>
/// <remarks>A host that has crashed closes no connection. So only a message that comes after the newcomer
/// shows that there are two workers.</remarks>
/// <param name="SilentFor">Since its last message.</param>
/// <param name="IsContested">Whether another process was refused the id before.</param>
public readonly record struct IdHolder(BootId Boot, Duration SilentFor, bool IsContested)
{
    /// <param name="waited">Since the newcomer's hello.</param>
    /// <param name="silenceMax">A running worker is heard several times within this time.</param>
    /// <param name="lease">How long the holder's load goes on without a manager.</param>
    public IdVerdict Judge(BootId newcomer, Duration waited, Duration silenceMax, Duration lease)
    {
        if (newcomer == Boot) return IdVerdict.Free;
        // The other process keeps trying. It must not win while the holder only replaces a connection.
        if (IsContested) return SilentFor < lease ? IdVerdict.Taken : IdVerdict.Free;
        if (SilentFor >= silenceMax) return IdVerdict.Free;
        // The last messages of a process that has just ended may still have been on their way.
        return waited - SilentFor > silenceMax / 4 ? IdVerdict.Taken : IdVerdict.Undecided;
    }
}
