using Hyperscale.Det.Kernel;
using Hyperscale.Det.Protocol;

namespace Hyperscale.Det.Nodes;

/// <summary>The internal errors that have stopped this node lately. It does not drive their jobs again, and
/// its heartbeats name them, so that the gates end them.</summary>
[Fingerprinted]
internal sealed partial class OwnCrashes
{
    private IReadOnlyList<NodeCrash> _atStart = [];
    private Instant _startedAt;

    public void Start(NodeInput.Started started, Instant now)
    {
        _atStart = started.Crashes;
        _startedAt = now;
    }

    /// <summary>Oldest first.</summary>
    public IReadOnlyList<NodeCrash> List(Instant now) =>
        _atStart.Count == 0 ? [] : ListAged(now - _startedAt);

    /// <summary>Whether the job has stopped this node.</summary>
    public bool Has(JobId job, Instant now) => Count(job, now) > 0;

    /// <summary>Whether it has done so again. Then the error lies in what is left: its result or its status.
    /// </summary>
    public bool HasTwice(JobId job, Instant now) => Count(job, now) > 1;

    private int Count(JobId job, Instant now) =>
        _atStart.Count == 0 ? 0 : List(now).Count(crash => crash.Job == job);

    private List<NodeCrash> ListAged(Duration since) =>
    [
        .. _atStart.Select(crash => crash with { Age = crash.Age + since })
            .Where(crash => crash.Age < NodeCrash.Term),
    ];
}
