using Hyperscale.Det.Decisions.IdempotentSubmissions;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Protocol;

namespace Hyperscale.Det.Sim.Studies.Day;

/// <summary>Submits the jobs of the day as the command line does: with a key, and again at the next gate
/// until one answers. It then asks for their results.</summary>
internal sealed class DayTeams(DayWorld world, DayVariant variant)
{
    // Each try has a request id of its own.
    private const int Tries = 1000;

    private static readonly Duration AgainAfter = Duration.FromSeconds(3);
    private static readonly Duration AskEvery = Duration.FromMinutes(3);

    // The job of each call that has no answer yet.
    private readonly Dictionary<long, DayJob> _calls = [];
    private long _made;

    public void Start()
    {
        var keys = new IdempotencyKeyGenerator("builds", firstSequence: 0, nonce: 0);
        foreach (var job in world.Plan.Jobs)
        {
            var (key, other) = (keys.Next(), keys.Next());
            world.At(job.At, () => Submit(job, key));
            if (job.RepeatedAt is { } at)
                world.At(at, () => Submit(job, variant == DayVariant.WithoutKeys ? other : key));
        }
    }

    public void OnReply(NodeEffect.Reply reply)
    {
        if (reply.Response is ClientResponse.Unavailable or ClientResponse.OutcomeUnknown
                or ClientResponse.Pending
            || !_calls.Remove(reply.RequestId / Tries, out var job)) return;
        switch (reply.Response)
        {
            case ClientResponse.Status { Job: { IsTerminal: true } ended }:
                world.Log.OnResult(job, ended);
                break;
            case ClientResponse.Status { Job.Id: var id }: AskLater(job, id); break;
            case ClientResponse.Accepted accepted: AskLater(job, accepted.Job); break;
            default: throw new InvalidOperationException($"{job} gets the answer {reply.Response}");
        }
    }

    private void AskLater(DayJob job, JobId id) =>
        world.At(world.Now + AskEvery, () => Call(job, new ClientRequest.GetJob(id)));

    private void Submit(DayJob job, IdempotencyKey key) =>
        Call(job, new ClientRequest.SubmitJob(job.Work.ToSpec(job.Number), key));

    private void Call(DayJob job, ClientRequest request)
    {
        _calls.Add(++_made, job);
        Try(_made, 0, request);
    }

    private void Try(long call, int number, ClientRequest request)
    {
        if (!_calls.ContainsKey(call) || number == Tries) return;
        var gates = DayPlan.Cluster.Gates;
        world.HostOf(gates[(int)((call + number) % gates.Count)])
            .Step(new NodeInput.ClientRequested((call * Tries) + number, request));
        world.At(world.Now + AgainAfter, () => Try(call, number + 1, request));
    }
}
