using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Nodes;

/// <summary>Notices that a node's disk hangs: records wait, and it has confirmed none for 10 seconds.
/// </summary>
/// <remarks>It counts looks and not time. So a process that was frozen does not blame its disk.</remarks>
[Fingerprinted]
public sealed partial class DiskWatch
{
    private const int LooksMax = 10;
    private static readonly Duration LookEvery = Duration.FromSeconds(1);

    private long _persistedLsn;
    private int _looks;

    public bool Hangs => _looks == LooksMax;

    public Instant NextDeadline { get; private set; } = Instant.Never;

    /// <summary>Returns whether <see cref="Hangs"/> has changed.</summary>
    /// <param name="isWaiting">Whether records wait for a disk that has room.</param>
    public bool Observe(long persistedLsn, bool isWaiting, Instant now)
    {
        var hung = Hangs;
        if (!isWaiting || persistedLsn > _persistedLsn)
        {
            _persistedLsn = persistedLsn;
            _looks = 0;
            NextDeadline = Instant.Never;
        }

        if (NextDeadline <= now)
        {
            _looks++;
            NextDeadline = Instant.Never;
        }

        if (isWaiting && !Hangs) NextDeadline = Instant.Sooner(NextDeadline, now + LookEvery);
        return Hangs != hung;
    }
}
