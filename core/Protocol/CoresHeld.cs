using Hyperscale.Det.Kernel;
using Hyperscale.Det.Wire;

namespace Hyperscale.Det.Protocol;

/// <summary>Free cores that a datacenter keeps for its first waiting job. Jobs that were submitted earlier
/// may have them, and so may jobs that end before they are needed.</summary>
/// <param name="Submitted">When the job was submitted that they are kept for.</param>
public sealed record CoresHeld(int Cores, WallTime Submitted)
{
    /// <summary>Free cores of each worker, including the kept ones; null from an older manager.</summary>
    public CoresByWorker? Idle { get; init; }

    /// <summary>How long until the waiting job needs them.</summary>
    public Duration NeededIn { get; init; }

    public static void Write(FieldWriter writer, CoresHeld held)
    {
        writer.Number(1, held.Cores);
        writer.Number(2, held.Submitted.UnixMilliseconds);
        if (held.Idle is { } idle) writer.Nested(3, idle, CoresByWorker.Write);
        if (held.NeededIn > Duration.Zero) writer.Number(4, held.NeededIn.Milliseconds);
    }

    public static CoresHeld? Read(ref FieldReader reader)
    {
        var cores = 0;
        long submitted = 0, neededIn = 0;
        CoresByWorker? idle = null;
        while (reader.Next(out var field))
        {
            switch (field)
            {
                case 1: cores = reader.Integer("cores", 1, Capacity.CapacityLimits.CoresMax); break;
                case 2: submitted = reader.Number("submitted"); break;
                case 3: idle = reader.Nested("idle", CoresByWorker.Read); break;
                case 4: neededIn = reader.Number("neededIn", 0, CoreWait.Unknown.Milliseconds); break;
                default: break;
            }
        }

        reader.Require(1, "cores");
        reader.Require(2, "submitted");
        if (reader.Fault is not null) return null;
        return new CoresHeld(cores, new WallTime(submitted))
        {
            Idle = idle,
            NeededIn = Duration.FromMilliseconds(neededIn),
        };
    }
}
