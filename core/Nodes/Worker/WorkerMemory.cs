using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;

namespace Hyperscale.Det.Nodes.Worker;

/// <summary>Remembers finished attempts, so that late copies of their commands do nothing. The oldest are
/// forgotten first.</summary>
[Fingerprinted]
internal sealed partial class WorkerMemory(int attemptsMax)
{
    [NotInFingerprint("follows from _attemptOrder")]
    private readonly SortedKeys<AttemptKey> _attempts = [];
    private readonly Queue<AttemptKey> _attemptOrder = new();

    public bool Knows(AttemptKey attempt) => _attempts.Contains(attempt);

    public void Remember(AttemptKey attempt)
    {
        if (!_attempts.Add(attempt)) return;
        _attemptOrder.Enqueue(attempt);
        if (_attempts.Count > attemptsMax) _attempts.Remove(_attemptOrder.Dequeue());
    }

    public void CheckInvariants()
    {
        Invariant.Holds(_attempts.Count == _attemptOrder.Count);
        Invariant.Holds(_attempts.Count <= attemptsMax);
    }
}
