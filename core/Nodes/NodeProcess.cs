using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Nodes;

/// <summary>One process of a node, from its start to its end: which inputs the node gets, and when the
/// process may end. The shell and the simulator both use it.</summary>
/// <remarks>An orderly stop is <see cref="NodeInput.StopAsked"/>, <see cref="NodeEffect.AllowStop"/>,
/// <see cref="NodeInput.Shutdown"/>, and then a wait for the disk.</remarks>
/// <param name="lastLsn">The last record that the start has found.</param>
public sealed class NodeProcess(INode node, long lastLsn)
{
    /// <summary>How long a process that stops waits for its disk.</summary>
    public static readonly Duration FlushWithin = Duration.FromSeconds(10);

    public DurabilityGate Gate { get; } = new(lastLsn);

    /// <summary>Whether the node has got its <see cref="NodeInput.Shutdown"/>.</summary>
    public bool IsStopping { get; private set; }

    /// <summary>Whether it stops, and all its records are on disk.</summary>
    public bool MayEnd => IsStopping && Gate.DurableLsn == Gate.AppendedLsn;

    public Instant NextDeadline => IsStopping ? Instant.Never : node.NextDeadline;

    /// <summary>Whether the node gets this input. Before its step, the host carries out the effects that
    /// <see cref="Gate"/> releases.</summary>
    public bool Admit(NodeInput input, Instant now)
    {
        if (input is NodeInput.Durable durable) Gate.OnDurable(durable.Lsn);
        // After a shutdown only the disk matters: what it confirms lets the last answers leave.
        if (IsStopping) return input is NodeInput.Durable or NodeInput.SnapshotDurable;
        return input is not NodeInput.Tick || node.NextDeadline <= now;
    }

    public NodeVerdict Step(NodeInput input, Instant now, Outbox<NodeEffect> outbox)
    {
        outbox.Clear();
        var verdict = node.Step(input, now, outbox);
        // A node whose recovered state is wrong must not speak.
        if (input is NodeInput.Started) node.CheckInvariants();
        if (input is NodeInput.Shutdown) IsStopping = true;
        return verdict;
    }
}
