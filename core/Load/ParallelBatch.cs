using Hyperscale.Det.Jobs;
using Hyperscale.Det.Jobs.Scenarios.Iterations;
using Hyperscale.Det.Jobs.Scenarios.Pages;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Load;

/// <summary>Requests that one user sends at once. Each starts as soon as its server has room for it.
/// </summary>
/// <remarks>Its length is the longest chain of latencies in which each request has waited for the one before.
/// So no delay of the generator is in it.</remarks>
internal sealed class ParallelBatch(LoadMachine load, LoadUser user, ParallelSender sender)
{
    private readonly List<ParallelRequest> _all = [];

    // Those with requests that have not ended, in the order in which they came.
    private readonly List<ServerQueue> _servers = [];
    private int _waiting;

    public LoadMachine Load => load;

    public LoadUser User => user;

    public ParallelSender Sender => sender;

    /// <summary>Null unless its requests are assets.</summary>
    public PageAssets? Page { get; init; }

    public int Count => _all.Count;

    public bool HasWaiting => _waiting > 0;

    public bool IsOver => _servers.Count == 0;

    public bool HasFailed => HasUnsent || _all.Exists(request => request.HasFailed);

    /// <summary>Whether a value or a limit kept a request from being sent.</summary>
    public bool HasUnsent { get; set; }

    /// <summary>Whether one of its assets is an image that the server does not have.</summary>
    public bool LacksImage { get; set; }

    /// <summary>Whether the load ended before all requests did.</summary>
    public bool IsCut { get; private set; }

    /// <summary>Whether that kept a request from being sent.</summary>
    public bool HadMore { get; private set; }

    /// <summary>The end of the longest chain; null until a request has ended.</summary>
    public ParallelRequest? Last { get; private set; }

    /// <summary>Null if no request had a connection.</summary>
    public Duration? Length => _all.Exists(request => request.HasLatency) ? Last?.Ends : null;

    public long Bytes => _all.Sum(request => request.Bytes);

    public Instant EndedAt { get; private set; }

    /// <summary>Of its steps, in the order of the job file.</summary>
    public IEnumerable<Iteration> Branches => _all.OfType<ParallelStep>().Select(step => step.Branch);

    public void Add(ParallelRequest request)
    {
        var queue = FindQueue(request.Server);
        if (queue is null) _servers.Add(queue = new ServerQueue(request.Server));
        queue.Waiting.Enqueue(request);
        _all.Add(request);
        _waiting++;
    }

    public void StartWaiting()
    {
        // The user keeps connections to no more servers than that.
        for (var i = 0; i < Math.Min(_servers.Count, WorkflowLimits.ServersOfUserMax); i++)
        {
            var queue = _servers[i];
            for (var width = sender.WidthOf(queue.Server); queue.UnderWay < width && queue.Waiting.Count > 0;)
            {
                (queue.UnderWay, _waiting) = (queue.UnderWay + 1, _waiting - 1);
                queue.Waiting.Dequeue().Start(queue.Ended.TryDequeue(out var before) ? before : Last);
            }

            queue.Ended.Clear();
        }
    }

    /// <summary>The load is over, so no further request starts.</summary>
    public void DropWaiting()
    {
        Cut(hadMore: true);
        foreach (var queue in _servers) queue.Waiting.Clear();
        _servers.RemoveAll(queue => queue.UnderWay == 0);
        _waiting = 0;
    }

    public void Cut(bool hadMore) => (IsCut, HadMore) = (true, HadMore || hadMore);

    public void OnEnded(ParallelRequest request, Instant at)
    {
        var queue = FindQueue(request.Server);
        Invariant.Holds(queue is { UnderWay: > 0 });
        queue!.UnderWay--;
        if (queue.Waiting.Count > 0) queue.Ended.Enqueue(request);
        else if (queue.UnderWay == 0) _servers.Remove(queue);

        if (Last is null || request.Ends > Last.Ends) Last = request;
        EndedAt = Instant.Later(EndedAt, at);
        sender.OnEnded(this, at);
    }

    private ServerQueue? FindQueue(string server)
    {
        foreach (var queue in _servers)
            if (queue.Server == server) return queue;
        return null;
    }

    private sealed class ServerQueue(string server)
    {
        public string Server => server;

        public Queue<ParallelRequest> Waiting { get; } = new();

        /// <summary>Those whose places no waiting request has taken yet.</summary>
        public Queue<ParallelRequest> Ended { get; } = new();

        public int UnderWay { get; set; }
    }
}
