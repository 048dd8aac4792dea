using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Wire;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Nodes.Gate;
using Hyperscale.Det.Protocol.JobCodec;
using Hyperscale.Det.Results;
using Hyperscale.Det.Results.Reports.Json;
using Hyperscale.Det.Sim.Cluster;

namespace Hyperscale.Det.Sim.Checkers;

/// <summary>The report of an ended job is the same at every gate and time. Only a new entry in the ledger,
/// such as a late result, can change it.</summary>
/// <remarks>Clients seldom ask twice. So it takes the status from the gate that ends the job, and a little
/// later from all gates that have the job.</remarks>
public sealed class SameReport() : Checker("same-report", CheckerViews.Effects | CheckerViews.Samples)
{
    private static readonly Duration LookAfter = Duration.FromSeconds(2);

    private readonly Queue<(Instant At, JobStatus Status)> _ended = [];
    private readonly FieldWriter _writer = new();

    public override void OnEffect(SimHost host, NodeEffect effect)
    {
        if (effect is NodeEffect.Emit { Event: TelemetryEvent.JobEnded ended }
            && FindStatus(host, ended.Job) is { } status)
            _ended.Enqueue((World.Now, status));
    }

    public override void OnSample()
    {
        while (_ended.TryPeek(out var ended) && World.Now >= ended.At + LookAfter)
            Compare(_ended.Dequeue().Status);
    }

    // Its lines about an slo are about the present, and no report has them.
    private static JobStatus? FindStatus(SimHost host, JobId job) =>
        (host.Node as GateNode)?.FindEndedStatus(job, host.LocalNow) is { } found
            ? found with { Slo = [] }
            : null;

    private void Compare(JobStatus first)
    {
        var bytes = Encode(first).ToArray();
        foreach (var host in World.Hosts)
        {
            // The revision of an ended job follows from the ledger alone.
            if (FindStatus(host, first.Id) is not { } later || later.Revision != first.Revision) continue;

            // Reports are slow to make and to compare.
            var difference = Encode(later).SequenceEqual(bytes)
                ? null
                : StateDifference.Of(ReportJson.Of(first), ReportJson.Of(later));
            Require(difference is null, $"{first.Id} has ended, and {host.Id} changes report{difference}");
        }
    }

    private ReadOnlySpan<byte> Encode(JobStatus status)
    {
        _writer.Clear();
        JobFields.Write(_writer, status);
        return _writer.Written;
    }
}
