using System.Text;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Loads.Meters;
using Hyperscale.Det.Results;
using Hyperscale.Det.Scenarios;

namespace Hyperscale.Det.Loads;

/// <summary>Shows single requests, if the machine's <see cref="RequestWatch"/> wants them.</summary>
public sealed partial class LoadUser
{
    /// <summary>Whether an answer to its step can be shown although its status is 200 to 299.</summary>
    public bool MayShowSuccess => _meter.Watch is { } watch && (watch.WantsAll || _run.Current.HasRules);

    /// <summary>Whether it will show an answer with this status, if its step judges nothing else.</summary>
    public bool WillShow(int status) => IsWatched(_run.ErrorOf(status));

    private bool IsWatched(string? error) => _meter.Watch?.Wants(Step, error) == true;

    /// <param name="rules">Empty for a redirect and a handshake.</param>
    private void ShowAnswer(string? error, Answer answer, IReadOnlyList<RuleOutcome> rules)
    {
        if (!IsWatched(error)) return;
        var seen = Seen(error) with
        {
            Status = answer.Status,
            BodyBytes = answer.Bytes,
            Latency = answer.Latency,
            Rules = rules,
        };
        Show(seen, answer.At);
    }

    private void ShowMessage(
        StepVerdict verdict, in AnswerView message, IReadOnlyList<string>? sent, Instant at)
    {
        var lengthMax = RequestWatch.TextLengthMax(_meter.Watch!.WantsAll);
        var seen = Seen(verdict.Error) with
        {
            Body = Encoding.UTF8.GetString(message.Body[..Math.Min(message.Body.Length, lengthMax)]),
            BodyBytes = message.Body.Length,
            Latency = message.Latency,
            Rules = _run.Explain(message, verdict),
        };
        Show(seen, at, sent: sent);
    }

    private SeenRequest Seen(string? error)
    {
        var program = _load.Load.Program;
        return new SeenRequest(Step, error)
        {
            Values = [.. program.Constants, .. program.Named(Values)],
            Extracted = [.. program.Extracted(Values)],
            FromSecrets = [.. program.FromSecrets.Select(slot => Values[slot])],
        };
    }

    private void Show(
        SeenRequest seen, Instant at, bool wasWritten = true, IReadOnlyList<string>? sent = null)
    {
        _meter.Watch!.Count(seen);
        var shown = new ShownRequest(
            seen, Duration.Longer(Duration.Zero, at - _load.CountsFrom),
            wasWritten && _run.Current.Step.WebSocket is not { Opens: false })
        {
            MessageValues = wasWritten && _hasTalked ? sent ?? Values : null,
        };
        _load.Outbox.Emit(new LoadEffect(LoadAction.Show, this, shown));
    }
}
