using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Decisions.ResourceGuards;

/// <content>Kills a workload, after its own decision or the kernel's.</content>
public sealed partial class ResourceGuard
{
    private readonly long _memoryLimit;

    private GuardDimension _cause;
    private Instant? _killedAt;
    private Instant _signalAt = Instant.Never;
    private bool _isGone;
    private bool _wasForced;
    private int _processesSeen;
    private int _killedAtLimit;
    private long? _cpuAtEnd;

    // The tree's memory when the kernel or the host killed it.
    private long? _bytesAtKill;

    /// <summary>Why the tree was killed; null if it was not.</summary>
    public ResourceKill? Evidence => _killedAt is { } at
        ? _record.Evidence(
            _cause, _dimensions[(int)_cause], at, _processesSeen + _killedAtLimit, _wasForced) with
        {
            WasByKernel = _killedAtLimit > 0,
        }
        : null;

    /// <inheritdoc/>
    public Instant NextDeadline => _signalAt;

    private void Kill(Instant now, Outbox<GuardEffect> outbox)
    {
        _cause = _killedAtLimit > 0
            ? GuardDimension.Memory
            : Dimensions.First(dimension => LevelOf(dimension) == GuardLevel.Kill);
        _killedAt = now;
        _processesSeen = _monitor.Sample.Processes;
        _signalAt = now + ResourceConfig.TerminateGrace;
        outbox.Emit(new GuardEffect.Terminate());
    }

    /// <summary>The kernel killed processes because the tree reached its memory limit. That is above the
    /// budget, whatever the samples say.</summary>
    private void BlameMemory(int killed, Instant now, Outbox<GuardEffect> outbox)
    {
        _killedAtLimit = killed;
        RaiseMemory(_memoryLimit, now, outbox);
    }

    private void RaiseMemory(long bytes, Instant now, Outbox<GuardEffect> outbox)
    {
        _bytesAtKill = bytes;
        _record.NoteLimit(bytes, now, Metrics);
        var memory = _dimensions[(int)GuardDimension.Memory];
        for (var from = memory.Level; memory.Force(); from = memory.Level)
            Tell(GuardDimension.Memory, from, now, outbox);
    }

    private GuardVerdict OnTick(Instant now, Outbox<GuardEffect> outbox)
    {
        if (_signalAt > now) return GuardVerdict.Accepted;
        _signalAt = now + ResourceConfig.VerifyInterval;
        _wasForced = true;
        outbox.Emit(new GuardEffect.Kill());
        return GuardVerdict.Ending;
    }

    private GuardVerdict OnHasten(GuardInput.Hasten hasten)
    {
        if (_signalAt == Instant.Never) return GuardVerdict.Accepted;
        _signalAt = Instant.Sooner(_signalAt, hasten.Until);
        return GuardVerdict.Ending;
    }

    private GuardVerdict OnExited(TreeEnd? end, Instant now, Outbox<GuardEffect> outbox)
    {
        if (_killedAt is null && end is { KilledAtLimit: > 0 } or { Eviction: not null })
        {
            if (end.Value.Eviction is { } size)
            {
                _processesSeen = size.Processes;
                RaiseMemory(size.MemoryBytes, now, outbox);
            }
            else
            {
                BlameMemory(end.Value.KilledAtLimit, now, outbox);
            }

            (_cause, _killedAt) = (GuardDimension.Memory, now);
            // The tree has ended, so there is nothing to release.
            (_given, _isRampHeld) = (null, false);
        }

        _cpuAtEnd = end?.CpuNanoseconds;
        _isGone = true;
        _signalAt = Instant.Never;
        return _killedAt is null ? GuardVerdict.Accepted : GuardVerdict.Ending;
    }
}
