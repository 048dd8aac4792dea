using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Nodes.Journals;

namespace Hyperscale.Det.Shell.Io.Journals;

/// <summary>Records the steps of a node. Its host does not notice.</summary>
/// <param name="opened">Written before the first step, so that a failed start leaves nothing.</param>
internal sealed class JournaledNode(
    INode node, JournalEntry.Opened opened, JournalWriter journal, TimeProvider time) : INode
{
    /// <summary>Fingerprints of the state may take one part in this many of the time.</summary>
    private const int TimeParts = 50;

    /// <summary>A burst of steps may use the share of this many quiet seconds.</summary>
    private const int SavedSecondsMax = 5;

    private readonly StepFingerprints _fingerprints = new();
    private long _nextStateAt = long.MinValue;
    private long _lastCost;

    public NodeId Id => node.Id;

    public Instant NextDeadline => node.NextDeadline;

    public NodeVerdict Step(NodeInput input, Instant now, Outbox<NodeEffect> outbox)
    {
        if (journal.IsStopped) return node.Step(input, now, outbox);
        if (input is NodeInput.Started) journal.Write(opened);
        // Written first, because the step may hang or end the process.
        journal.Write(new JournalEntry.Given(now, input));
        NodeVerdict verdict;
        try
        {
            verdict = node.Step(input, now, outbox);
        }
        catch (Exception e)
        {
            journal.Write(JournalEntry.Threw.Of(e));
            throw;
        }

        journal.Write(new JournalEntry.Stepped(verdict, _fingerprints.OfEffects(outbox), StateAfter(input)));
        return verdict;
    }

    public void CheckInvariants() => node.CheckInvariants();

    public void AddTo(ref Fingerprint fingerprint) => node.AddTo(ref fingerprint);

    private ulong? StateAfter(NodeInput input)
    {
        var start = time.GetTimestamp();
        if (start < _nextStateAt && input is not NodeInput.Shutdown) return null;
        var state = StepFingerprints.OfState(node);
        var cost = time.GetTimestamp() - start;
        // One slow fingerprint does not count: the code was being compiled, or the process was paused.
        _nextStateAt = Math.Max(_nextStateAt, start - (SavedSecondsMax * time.TimestampFrequency))
            + (Math.Min(cost, _lastCost) * TimeParts);
        _lastCost = cost;
        return state;
    }
}
