using System.Text;
using System.Text.Json.Nodes;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Sim.Load.Log;

namespace Hyperscale.Det.Sim.Load.Interpreter;

/// <summary>Follows one user through a step with a WebSocket.</summary>
internal sealed class SocketWalk(
    UserLog user, UserValues values, Verdicts verdicts, RequestWalk requests, Interpretation found)
{
    private readonly Rules _rules = new(values);
    private Queue<LoggedMessage> _sent = [];
    private List<LoggedMessage> _replies = [];

    /// <summary>The user has surely read what had come by then.</summary>
    private Instant _read;
    private bool _wasFull;

    public Flow Walk(JsonObject step)
    {
        var socket = step["webSocket"]!.AsObject();
        var timeout = user.Workflow.TimeoutOf(socket);
        if (socket["url"] is null) return Talk(step, socket, null);
        if (user.NextStep != WorkflowScript.NameOf(step)) return Flow.Missing;
        Close();
        var expected = new ExpectedRequest(step, user.Workflow, values);
        var (logged, begin) = requests.Take(expected);
        var ending =
            Ending.Of(logged.Arrivals.Count > 0 ? logged.Arrivals[0] : null, begin, timeout, () => []);
        if (ReferenceEquals(ending, Ending.Doubtful)) return verdicts.Doubt(step);
        var isOpen = ending.Passages is not null && logged.Response!.Status == 101;
        requests.ReadHead(logged, isOpen, expected, []);
        if (!isOpen) return verdicts.Judge(step, null, false, begin, ending.At with { To = Instant.Never });
        (_read, _wasFull) = (ending.At.From, user.Timing.WasFull(logged));
        _sent = new(logged.Messages.Where(message => !message.IsFromServer));
        _replies =
            logged.Messages.FindAll(message => message is { IsFromServer: true, AtGenerator: not null });
        user.Ready = ending.At with { To = user.Timing.Noticed(ending.At.To) };
        return Talk(step, socket, begin);
    }

    /// <exception cref="DisagreementException">The user has sent more than its steps say.</exception>
    public void Close()
    {
        if (_sent.TryDequeue(out var message))
            throw new DisagreementException($"no step explains the message {Texts.Shown(TextOf(message))}");
    }

    public void Forget() => _sent.Clear();

    private static string TextOf(LoggedMessage message) => Encoding.UTF8.GetString(message.Bytes);

    /// <param name="opened">When the step began to open the WebSocket; null if it was open.</param>
    private Flow Talk(JsonObject step, JsonObject socket, Window? opened)
    {
        var (waiting, sends) = (user.Ready, socket["send"] is not null);
        List<JsonNode?> templates = socket["send"] is JsonArray several ? [.. several] : [socket["send"]];
        foreach (var (index, template) in templates.OfType<JsonNode>().Index())
        {
            // The user cannot know that a message got lost, so it may go on.
            if (!_sent.TryDequeue(out var message))
                return found.IsLossless ? Flow.Missing : verdicts.Doubt(step);
            if (index == 0) waiting = new Window(message.AtGenerator!.Value, message.AtGenerator.Value);
            Compare(template, message);
        }

        var begin = opened ?? waiting;
        var rule = socket["await"] ?? ((step["check"] ?? step["extract"]) is null ? null : (JsonNode)true);
        // A step that awaits nothing still waits until its socket has taken all.
        var taken = _wasFull ? waiting with { To = Instant.Never } : waiting;
        if (rule is null) return verdicts.Judge(step, new Received(null, []), true, begin, taken);
        // What comes between a user's last read and its send looks like a reply to it.
        if (sends && _replies.Exists(reply => _read < reply.AtGenerator && reply.AtGenerator <= waiting.From
            && waiting.From <= user.Timing.Noticed(reply.AtGenerator.Value)
            && _rules.IsAwaited(rule, new Passage(TextOf(reply)))))
            return verdicts.Doubt(step);
        var at = _replies.FindIndex(reply => (!sends || reply.AtGenerator > waiting.From)
            && _rules.IsAwaited(rule, new Passage(TextOf(reply))));
        var awaited = at < 0 ? null : _replies[at];
        var ending = Ending.Of(awaited?.AtGenerator, waiting, user.Workflow.TimeoutOf(socket), () => []);
        if (ReferenceEquals(ending, Ending.Doubtful)) return verdicts.Doubt(step);
        _replies.RemoveRange(0, at + 1);
        _read = ending.At.From;
        var received = awaited is null ? null : new Received(null, [new Passage(TextOf(awaited))]);
        return verdicts.Judge(step, received, true, begin, ending.At);
    }

    private void Compare(JsonNode template, LoggedMessage message)
    {
        // The log sees a message only when the socket has taken those before it.
        var seen = message.AtGenerator!.Value;
        Pace.Check(user, new Window(seen, seen), found.IsLossless && !_wasFull);
        var type = template is JsonValue ? null : Meaning.Json;
        if (message.IsBinary || !new Meaning(values).IsSame(template.ToString(), TextOf(message), type))
            throw DisagreementException.Of("the message", template.ToString(), TextOf(message), values);
        found.Judged++;
    }
}
