using Hyperscale.Det.Decisions.IdempotentSubmissions;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Protocol;

namespace Hyperscale.Det.Sim.Studies.Day;

/// <summary>Submits the jobs of the day as the command line does: with a key, and again at the next gate
/// until one accepts it.</summary>
internal sealed class DayTeams(DayWorld world, DayVariant variant)
{
    // Each try has a request id of its own.
    private const int Tries = 1000;

    private static readonly Duration AgainAfter = Duration.FromSeconds(3);

    private readonly HashSet<long> _answered = [];
    private readonly DayOracle? _oracle = variant == DayVariant.Oracle ? new(world) : null;
    private long _submissions;

    public void Start()
    {
        foreach (var job in world.Plan.Jobs)
        {
            if (_oracle is not null)
            {
                world.At(job.At, () => _oracle.Place(job, place => Submit(job, job.Name, place)));
                continue;
            }

            world.At(job.At, () => Submit(job, job.Name, only: null));
            var key = variant == DayVariant.WithoutKeys ? $"{job.Name}-again" : job.Name;
            if (job.RepeatedAt is { } at) world.At(at, () => Submit(job, key, only: null));
        }
    }

    public void OnReply(NodeEffect.Reply reply)
    {
        if (reply.Response is not (ClientResponse.Unavailable or ClientResponse.OutcomeUnknown))
            _answered.Add(reply.RequestId / Tries);
    }

    private void Submit(DayJob job, string key, string? only)
    {
        Invariant.Holds(IdempotencyKey.TryParse(key, out var parsed));
        Try(++_submissions, 0, new ClientRequest.SubmitJob(job.ToSpec(only), parsed));
    }

    private void Try(long submission, int number, ClientRequest request)
    {
        if (_answered.Contains(submission) || number == Tries) return;
        var gates = DayPlan.Cluster.Gates;
        world.HostOf(gates[(int)((submission + number) % gates.Count)])
            .Step(new NodeInput.ClientRequested((submission * Tries) + number, request));
        world.At(world.Now + AgainAfter, () => Try(submission, number + 1, request));
    }
}
