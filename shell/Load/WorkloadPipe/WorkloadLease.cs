using Hyperscale.Det.Shell.Platform;

namespace Hyperscale.Det.Shell.Load.WorkloadPipe;

/// <summary>Until when a workload may run: its worker's lease, by <see cref="Os.Clock"/>.</summary>
/// <remarks>The workload looks itself, since its worker may stand still. A lease that was found to be over
/// stays so, even if it is renewed later: the work can be another worker's by then.</remarks>
/// <param name="end">In nanoseconds; <see cref="Endless"/> when nobody gave one.</param>
internal sealed class WorkloadLease(long end)
{
    public const long Endless = long.MaxValue;

    private long _end = end;
    private volatile bool _wasOver;

    /// <summary>Whether the workload has to end.</summary>
    public bool IsOver
    {
        get
        {
            if (!_wasOver && Os.Clock.GetTimestamp() >= Volatile.Read(ref _end)) _wasOver = true;
            return _wasOver;
        }
    }

    /// <summary>Whether it was found to be over while the workload ran.</summary>
    public bool WasOver => _wasOver;

    /// <summary>From any thread.</summary>
    public void Renew(long end) => Volatile.Write(ref _end, end);
}
