using System.Text;
using Hyperscale.Det.Foundations.Files;
using Hyperscale.Det.Jobs;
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

/// <summary>No log, snapshot, result or file has a secret, or a value that <c>before</c> has extracted. Each
/// workload gets them. A minute after the last job, no node has a key or another file of it. Other users read
/// nothing that a workload has said.</summary>
/// <remarks>It searches the bytes. While a node of the previous release runs, logs may get secrets.</remarks>
public sealed class SecretsErased() : Checker("secrets-erased", CheckerViews.Effects)
{
    private const int LookEvery = 64;

    private readonly SortedKeys<string> _secrets = [];
    private readonly SortedMap<JobId, SortedKeys<string>> _said = [];
    private readonly FieldWriter _writer = new();

    private Instant _usedAt;

    public override bool IsThinnedOut => !ChecksCopies;

    /// <summary>A manager keeps what <c>before</c> has extracted until a gate confirms it. Only some runs
    /// wait for the files, because that takes time.</summary>
    public override bool IsAtRest => !(ChecksCopies && World.Now < FilesGoneAt && ListJobFiles().Any())
        && (_secrets.Count == 0 || (World.Scheduler.Events % LookEvery == 0
            && !World.Hosts.SelectMany(LedgersOf).Any(ledger => _secrets.Any(one => Has(ledger.Span, one)))));

    /// <summary>Clocks may be slower by a tenth.</summary>
    private Instant FilesGoneAt =>
        Instant.Later(_usedAt, Instant.Zero + World.Plan.FaultsEnd) + Duration.FromSeconds(100);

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
        var workflow = process.Workflow;
        if (workflow is { IsOnce: true, Scenario: { } steps } && GivenValue.NamesIn(steps).Any())
            _secrets.Add(process.Token);
        var isErased = (workflow.Scenario?.Variables ?? [])
            .Any(variable => variable.Source is VariableSource.Secret { Value: null });
        Require(!isErased && workflow.Given.All(given => given.Name != ""),
            $"{process.Attempt} starts without its secrets");
    }

    public override void OnProcessEnded(SimProcess process)
    {
        _usedAt = World.Now;
        var requests = (process.Told ?? process.Reports.LastOrDefault(AttemptStats.None))
            .Failures.Select(sample => sample.Request);
        var job = process.Attempt.Slot.Job;
        foreach (var text in requests.Append(process.IsCutShort ? SimProcess.LastWords : "").Except([""]))
            (_said.GetValueOrDefault(job) ?? (_said[job] = [])).Add(text);
    }

    public override void OnAnswer(
        SimHost host, ClientRequest request, ClientResponse response, Instant askedAt)
    {
        if (request is ClientRequest.SubmitJob or ClientRequest.KeepFile or ClientRequest.FindFile)
            _usedAt = World.Now;
        if (response is not ClientResponse.Status { Job: var job } status) return;
        if (!job.IsTerminal) _usedAt = World.Now;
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
        if (_secrets.Count == 0 || World.Plan.Build is not null) return;
        if (effect is NodeEffect.Append append) Search(append.Record.Payload.Span, $"the log of {host.Id}");
        if (effect is NodeEffect.Snapshot snapshot) Search(snapshot.State.Span, $"a snapshot of {host.Id}");
    }

    public override void OnEnd()
    {
        if (ChecksCopies && World.Plan.Build is null && World.Now >= FilesGoneAt)
            foreach (var (host, file) in ListJobFiles()) Require(false, $"{host} still has the file {file}");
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

    private static bool Has(ReadOnlySpan<byte> bytes, string secret) =>
        bytes.IndexOf(Encoding.UTF8.GetBytes(secret)) >= 0;

    private IEnumerable<(NodeId Host, FileId File)> ListJobFiles() =>
        from host in World.Hosts
        where host.State == HostState.Running
        from file in host.Files.Kept
        where !file.IsArchive
        select (host.Id, file);

    private void Search(ReadOnlySpan<byte> bytes, string what)
    {
        foreach (var secret in _secrets) Require(!Has(bytes, secret), $"{what} has the secret '{secret}'");
    }
}
