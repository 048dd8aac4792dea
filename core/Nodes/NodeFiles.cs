using Hyperscale.Det.Foundations.Files;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Protocol;

namespace Hyperscale.Det.Nodes;

/// <summary>The files of jobs that a node keeps.</summary>
/// <param name="sources">Who is asked for a file.</param>
/// <param name="needed">The files of open jobs.</param>
/// <param name="onSettled">Learns that a file is there, or why it does not come.</param>
[Fingerprinted]
internal sealed partial class NodeFiles(
    NodeId self,
    FileConfig config,
    IReadOnlyList<NodeId> sources,
    Func<IEnumerable<FileId>> needed,
    Action<FileEffect.Settle, Turn> onSettled)
{
    private readonly FileStore _store = new(config, sources, needed);

    /// <summary>Null at a node that sends files to no other member.</summary>
    [field: NotInFingerprint("the replicas cover it")]
    public BulkPacer? Bulk { get; init; }

    /// <summary>Takes the answers to <see cref="Read"/>; null at a node that reads no files itself.</summary>
    [field: NotInFingerprint("has no state")]
    public Action<FileMessage>? OnRead { get; init; }

    public Instant NextDeadline => _store.NextDeadline;

    /// <summary>The files on disk.</summary>
    public IReadOnlyCollection<FileId> Kept => _store.Kept;

    /// <summary>Whether the file is on disk. That counts as a use.</summary>
    public bool Has(FileId file, Instant now) => _store.Has(file, now);

    /// <inheritdoc cref="FileStore.BytesOf"/>
    public long BytesOf(FileId file) => _store.BytesOf(file);

    public void Start(NodeInput.Started started, Turn turn) =>
        Step(new FileInput.Found(started.Files), turn);

    public void Tick(Turn turn) => Step(new FileInput.Tick(), turn);

    /// <summary>Fetches a file unless it is there.</summary>
    public void Want(FileId file, Turn turn) => Step(new FileInput.Wanted(file), turn);

    /// <summary>Reads the first piece of a file for this node, and fetches the file first if needed.
    /// </summary>
    public void Read(FileId file, Turn turn) =>
        Step(new FileInput.Received(self, new FileMessage(FileWord.Asked, file)), turn);

    public NodeVerdict Receive(NodeId from, Message.OfFile message, Turn turn) =>
        Step(new FileInput.Received(from, message.Told), turn) switch
        {
            FileVerdict.Accepted => NodeVerdict.Accepted,
            FileVerdict.Kept => NodeVerdict.Duplicate,
            FileVerdict.Stale => NodeVerdict.Stale,
            FileVerdict.Full => NodeVerdict.Overloaded,
            FileVerdict.Unknown => NodeVerdict.Unknown,
        };

    public NodeVerdict OnUsed(NodeInput.FileUsed used, Turn turn) =>
        Step(used.Told, turn) == FileVerdict.Accepted ? NodeVerdict.Accepted : NodeVerdict.Stale;

    public FileVerdict Step(FileInput input, Turn turn)
    {
        var outbox = new Outbox<FileEffect> { Watcher = turn.Outbox.Watcher };
        var verdict = _store.Step(input, turn.Now, outbox);
        foreach (var effect in outbox)
        {
            if (effect is FileEffect.Send read && read.To == self) OnRead?.Invoke(read.Message);
            else if (effect is FileEffect.Send paced && Bulk is not null)
                Bulk.Send(paced.To, paced.Message, turn);
            else if (effect is FileEffect.Send send) turn.Send(send.To, new Message.OfFile(send.Message));
            else if (effect is FileEffect.Settle settled) onSettled(settled, turn);
            else turn.Outbox.Emit(new NodeEffect.UseFile(effect));
        }

        return verdict;
    }

    public void CheckInvariants() => _store.CheckInvariants();
}
