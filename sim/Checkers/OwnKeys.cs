using Hyperscale.Det.Decisions.IdempotentSubmissions;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Sim.Cluster;

namespace Hyperscale.Det.Sim.Checkers;

/// <summary>What one token's name does with a key never shows in the answers to another.</summary>
public sealed class OwnKeys() : Checker("own-keys", CheckerViews.None)
{
    private readonly Dictionary<(string? Owner, IdempotencyKey Key), HashSet<PayloadFingerprint>> _sent = [];
    private readonly Dictionary<JobId, string?> _toldTo = [];

    public override void OnAsked(SimHost host, long requestId, ClientRequest request)
    {
        if (request is not ClientRequest.SubmitJob { Key: { } key } submit) return;
        _sent.TryAdd((submit.Owner, key), []);
        _sent[(submit.Owner, key)].Add(PayloadOf(submit.Spec));
    }

    public override void OnAnswer(
        SimHost host, ClientRequest request, ClientResponse response, Instant askedAt)
    {
        if (request is not ClientRequest.SubmitJob { Key: { } key, Owner: { } owner }) return;

        if (response is ClientResponse.KeyReused reused)
            Require(
                _sent[(owner, key)].Contains(reused.Stored),
                $"{owner} is refused {key} because of {reused.Job}, which it has not submitted");
        if (response is not ClientResponse.Accepted accepted) return;

        _toldTo.TryAdd(accepted.Job, owner);
        Require(
            _toldTo[accepted.Job] == owner, $"{owner} and {_toldTo[accepted.Job]} both get {accepted.Job}");
    }
}
