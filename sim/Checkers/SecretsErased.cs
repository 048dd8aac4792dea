using System.Text;
using Hyperscale.Det.Jobs.JobFile;
using Hyperscale.Det.Jobs.Scenarios;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Wire;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Nodes.Gate;
using Hyperscale.Det.Nodes.Manager;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Results;
using Hyperscale.Det.Sim.Cluster;
using Hyperscale.Det.Sim.Cluster.Network;
using Hyperscale.Det.Sim.Cluster.Processes;

namespace Hyperscale.Det.Sim.Checkers;

/// <summary>No result and no archive file has a secret, or a value that <c>before</c> has
/// extracted. After the end of its job, neither has any ledger or new snapshot. Other users read nothing that
/// a workload has said.</summary>
/// <remarks>It searches the bytes. Logs and earlier snapshots may keep a secret.</remarks>
public sealed class SecretsErased() : Checker("secrets-erased", CheckerViews.Effects)
{
    private const int LookEvery = 64;

    private readonly SortedKeys<string> _secrets = [];
    private readonly SortedMap<JobId, SortedKeys<string>> _said = [];
    private readonly FieldWriter _writer = new();

    // A snapshot is written in steps, so one of them may have begun before the job's end.
    private readonly HashSet<(SimHost, string)> _late = [];

    /// <summary>A manager keeps what <c>before</c> has extracted until a gate confirms it.</summary>
    public override bool IsAtRest => _secrets.Count == 0
        || (World.Scheduler.Events % LookEvery == 0 && !World.Hosts.SelectMany(LedgersOf)
            .Any(ledger => _secrets.Any(secret => Has(ledger.Span, secret))));

    public override void OnAsked(SimHost host, long requestId, ClientRequest request)
    {
        if (request is not ClientRequest.SubmitJob { Spec: var job }) return;
        var variables = job.Workflows.Append(job.Before).Append(job.After)
            .SelectMany(workflow => workflow?.Scenario?.Variables ?? []);
        // Its beginning has no letter that a format would escape.
        foreach (var variable in variables)
            if (variable.Source is VariableSource.Secret { Value: { Length: >= 12 } secret })
                _secrets.Add(secret[..12]);
    }

    public override void OnProcessStarted(SimProcess process)
    {
        if (process.Workflow.IsOnce) _secrets.Add(process.Token);
    }

    public override void OnProcessEnded(SimProcess process)
    {
        var requests = (process.Told ?? process.Reports.LastOrDefault(AttemptStats.None))
            .Failures.Select(sample => sample.Request);
        var job = process.Attempt.Slot.Job;
        foreach (var text in requests.Append(process.IsCutShort ? SimProcess.LastWords : "").Except([""]))
            (_said.GetValueOrDefault(job) ?? (_said[job] = [])).Add(text);
    }

    public override void OnAnswer(
        SimHost host, ClientRequest request, ClientResponse response, Instant askedAt)
    {
        if (response is not ClientResponse.Status { Job: var job } status) return;
        if (_said.GetValueOrDefault(job.Id) is { } said)
        {
            var masked = status with { Job = new JobMask("a stranger").Apply(job) };
            var seen = MessageBytes.Of(new Message.ClientAnswer(0, masked), _writer);
            foreach (var text in said) Require(!Has(seen.Span, text), $"others read '{text}' of {job.Id}");
        }

        if (_secrets.Count == 0) return;
        Search(ShownJob.Of(job.Spec), $"{job.Id} as a status shows it");
        if (!job.IsTerminal) return;
        var bytes = MessageBytes.Of(new Message.ClientAnswer(0, response), _writer);
        Search(bytes.Span, $"the result of {job.Id}");
    }

    public override void OnEffect(SimHost host, NodeEffect effect)
    {
        if (effect is not NodeEffect.Snapshot snapshot) return;
        // A snapshot also has the entries that are not committed yet.
        var isAhead = host.Replicas.Any(replica => replica.Op > replica.Commit);
        foreach (var secret in _secrets)
        {
            if (isAhead || !Has(snapshot.State.Span, secret) || Keeps(host, secret))
                _late.Remove((host, secret));
            else
                Require(_late.Add((host, secret)),
                    $"two snapshots of {host.Id} have the secret '{secret}', which its ledger has erased");
        }
    }

    public override void OnEnd()
    {
        if (_secrets.Count == 0) return;
        foreach (var host in World.Hosts)
        {
            foreach (var ledger in LedgersOf(host)) Search(ledger.Span, $"the ledger of {host.Id}");
            foreach (var file in host.Files.Kept)
                Search(host.Files.ContentOf(file), $"the file {file} of {host.Id}");
        }
    }

    private static IEnumerable<ReadOnlyMemory<byte>> LedgersOf(SimHost host) => host.Node switch
    {
        GateNode gate => gate.Replicas.Select(one => (ReadOnlyMemory<byte>)gate.Ledger.Encode(one.Group)),
        ManagerNode manager => [manager.Ledger.Encode()],
        _ => [],
    };

    private static bool Keeps(SimHost host, string secret) =>
        LedgersOf(host).Any(ledger => Has(ledger.Span, secret));

    private static bool Has(ReadOnlySpan<byte> bytes, string secret) =>
        bytes.IndexOf(Encoding.UTF8.GetBytes(secret)) >= 0;

    private void Search(ReadOnlySpan<byte> bytes, string what)
    {
        foreach (var secret in _secrets) Require(!Has(bytes, secret), $"{what} has the secret '{secret}'");
    }
}
