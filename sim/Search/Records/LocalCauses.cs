using Hyperscale.Det.Foundations.Files;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;

namespace Hyperscale.Det.Sim.Search.Records;

/// <summary>Finds the step of a node that asked for an input: from its disk, timer or workloads.</summary>
internal sealed class LocalCauses
{
    private readonly Dictionary<object, Cause> _asked = [];
    private Instant _deadline = Instant.Never;
    private long _lsn;

    public Cause OnInput(object input)
    {
        if (input is NodeInput.Started started)
        {
            _asked.Clear();
            _lsn = started.Recovered.LastLsn;
        }

        object? key = input switch
        {
            _ when input.GetType().Name == nameof(NodeInput.Tick) => _deadline,
            NodeInput.Durable durable => durable.Lsn,
            NodeInput.SnapshotDurable durable => (nameof(NodeEffect.Snapshot), durable.Lsn),
            NodeInput.WorkloadReported reported => reported.Attempt,
            NodeInput.WorkloadExited exited => exited.Attempt,
            NodeInput.FileUsed { Told: FileInput.Stored stored } => stored.File,
            NodeInput.FileUsed { Told: FileInput.Lost lost } => lost.File,
            NodeInput.FileUsed { Told: FileInput.PieceRead read } =>
                new FileEffect.ReadPiece(read.Reader, read.File, read.Offset),
            NodeInput.SendFailed { Message: Protocol.Message.ClientCall call } failed =>
                (failed.Peer, call.CallId),
            _ => null,
        };
        return key is null ? Cause.None : _asked.GetValueOrDefault(key, Cause.None);
    }

    public void OnEffect(object effect, Cause cause)
    {
        object? key = effect switch
        {
            NodeEffect.Append => ++_lsn,
            NodeEffect.Snapshot snapshot => (nameof(NodeEffect.Snapshot), snapshot.Lsn),
            NodeEffect.StartWorkload start => start.Attempt,
            NodeEffect.StopWorkload stop => stop.Attempt,
            NodeEffect.UseFile { Order: FileEffect.WritePiece write } => write.File,
            NodeEffect.UseFile { Order: FileEffect.ReadPiece read } => read,
            NodeEffect.Send { Message: Protocol.Message.ClientCall call } send => (send.To, call.CallId),
            _ => null,
        };
        if (key is not null && cause != Cause.None) _asked[key] = cause;
    }

    /// <summary>A time appeared in the state. If it becomes due, the first such step caused the
    /// tick.</summary>
    public void OnTime(Instant time, int step) => _asked.TryAdd(time, new Cause(step, -1));

    public void OnDeadline(Instant next, int step) => OnTime(_deadline = next, step);
}

/// <summary>An earlier step, and the index of one of its effects or -1.</summary>
internal readonly record struct Cause(int Step, int Effect)
{
    public static readonly Cause None = new(-1, -1);
}
