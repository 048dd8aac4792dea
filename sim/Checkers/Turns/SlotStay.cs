using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;

namespace Hyperscale.Det.Sim.Checkers.Turns;

/// <summary>A slot's time in the queue of one datacenter.</summary>
/// <param name="before">Its stay in the datacenter that it came from; null for the first.</param>
internal sealed class SlotStay(
    QueuedJob job, SlotKey key, string datacenter, Instant arrivedAt, SlotStay? before)
{
    public QueuedJob Job { get; } = job;

    public SlotKey Key { get; } = key;

    public string Datacenter { get; } = datacenter;

    /// <summary>When a gate first asked the datacenter to reserve it.</summary>
    public Instant ArrivedAt { get; } = arrivedAt;

    public SlotStay? Before { get; } = before;

    /// <summary>When it started, moved on, or ended with its job.</summary>
    public Instant LeftAt { get; set; } = Instant.Never;

    /// <summary>Whether it left the queue by starting.</summary>
    public bool IsStarted { get; set; }

    public bool IsWaiting => LeftAt == Instant.Never;
}
