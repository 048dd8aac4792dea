using System.Globalization;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Protocol;

namespace Hyperscale.Det.Shell.Io.Journals;

/// <summary>The last inputs and effects of a node, for a crash report. It keeps only their kinds and ids, so
/// it has no secrets.</summary>
internal sealed class RecentSteps
{
    private const int CountMax = 60;

    private readonly Queue<Note> _notes = new(CountMax);

    // The input of the current step. Heartbeats, timers and progress would fill the list, so they enter it
    // only if they lead to something.
    private Note? _unlisted;

    public void OnInput(NodeInput input, Instant now)
    {
        var job = Subjects.FindJob(input);
        _unlisted = input switch
        {
            NodeInput.Received(var from, var message) => new(now, "gets", GetKind(message), job, from),
            NodeInput.ClientRequested asked => new(now, "is asked for", asked.Request.GetType(), job),
            _ => new Note(now, "takes", input.GetType(), job),
        };
        if (input is NodeInput.WorkloadReported
            or NodeInput.Received { Message: Message.SlotProgressed or Message.AttemptProgressed })
            return;
        if (job is not null || input is NodeInput.ClientRequested or NodeInput.PeerLost) ListInput();
    }

    public void OnEffect(NodeEffect effect)
    {
        var job = Subjects.FindJob(effect);
        Note? note = effect switch
        {
            NodeEffect.Emit { Event: TelemetryEvent.ResourcesReported or TelemetryEvent.MemberAnswered }
                or NodeEffect.Send { Message: Message.SlotProgressed or Message.AttemptProgressed } => null,
            NodeEffect.Emit emit => new(null, "reports", emit.Event.GetType(), null),
            _ when job is null => null,
            NodeEffect.Send send => new(null, "sends", GetKind(send.Message), job, send.To),
            _ => new Note(null, "orders", effect.GetType(), job),
        };
        if (note is null) return;
        ListInput();
        Add(note.Value);
    }

    /// <summary>Oldest first. The last input is the one that the node stopped at.</summary>
    public IReadOnlyList<string> Describe()
    {
        ListInput();
        return [.. _notes.Select(note => note.ToString())];
    }

    private static Type GetKind(Message message) =>
        message is Message.ClientCall call ? call.Request.GetType() : message.GetType();

    private void ListInput()
    {
        if (_unlisted is { } input) Add(input);
        _unlisted = null;
    }

    private void Add(Note note)
    {
        if (_notes.Count == CountMax) _notes.Dequeue();
        _notes.Enqueue(note);
    }

    /// <param name="At">Null for an effect.</param>
    private readonly record struct Note(Instant? At, string Verb, Type Kind, JobId? Job, NodeId? Peer = null)
    {
        public override string ToString() =>
            (At is { } at ? string.Create(CultureInfo.InvariantCulture, $"{at.Nanoseconds / 1e9:F3}s") : "  ")
            + $" {Verb} {Kind.Name}" + (Job is null ? "" : $" of job {Job}")
            + (Peer is null ? "" : $" {(At is null ? "to" : "from")} {Peer}");
    }
}
