using System.Text;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results;
using Hyperscale.Det.Scenarios;
using Hyperscale.Det.Shell.Generator.Meters;

namespace Hyperscale.Det.Shell.Generator.Steps;

/// <summary>Shows single requests to the loop's <see cref="RequestWatch"/>, if it wants them.</summary>
internal sealed partial class StepUser
{
    /// <summary>Null unless the current request is wanted.</summary>
    private RequestWatch? WatchFor(string? error) => _meter.WatchFor(_run.Index, error);

    private void ShowUnsent(string error, long now)
    {
        if (WatchFor(error) is not null) _meter.Show(new SeenRequest(_run.Index, error), now);
    }

    private void ShowUnanswered(string? error, long now)
    {
        if (WatchFor(error) is not null) _meter.Show(Seen(error), now);
    }

    /// <param name="rules">Empty for a redirect and a handshake.</param>
    private void ShowAnswer(
        string? error, int status, long bytes, long latency, long now, IReadOnlyList<RuleOutcome> rules)
    {
        if (WatchFor(error) is not { } watch) return;
        var seen = Seen(error) with { Latency = new Duration(latency), Rules = rules };
        _meter.Show(watch.WithAnswer(seen, status, bytes, _exchange.Capture), now);
    }

    private void ShowMessage(SeenRequest? sent, StepVerdict verdict, in AnswerView message, long now)
    {
        if (WatchFor(verdict.Error) is not { } watch) return;
        var start = message.Body[..Math.Min(message.Body.Length, watch.TextLengthMax)];
        var seen = (sent ?? Seen(null)) with
        {
            Error = verdict.Error,
            Body = Encoding.UTF8.GetString(start),
            BodyBytes = message.Body.Length,
            Latency = message.Latency,
            Rules = _run.Explain(message, verdict),
        };
        _meter.Show(seen, now);
    }

    private SeenRequest Seen(string? error)
    {
        var (program, step) = (_share.Load.Program, _share.Requests[_run.Index]);
        var seen = new SeenRequest(_run.Index, error)
        {
            Values = [.. program.Constants, .. program.Named(_run.Values)],
            Extracted = [.. program.Extracted(_run.Values)],
            Messages = _hasExchanged ? [.. step.Messages.Select(TextOf)] : [],
        };
        return step.WebSocket is { Opens: false }
            ? seen
            : RequestWatch.WithRequest(
                seen with { Phases = Timing.Phases() }, _exchange.To.Origin,
                _exchange.Shown(isWhole: _meter.Watch?.WantsAll == true));
    }

    private string TextOf(PlacedText message) => Encoding.UTF8.GetString(BytesOf(message).Span);
}
