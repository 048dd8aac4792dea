using Hyperscale.Det.Jobs.Scenarios.Iterations;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Load.Meters;
using Hyperscale.Det.Results;

namespace Hyperscale.Det.Load;

/// <summary>Shows single requests, if the machine's <see cref="RequestWatch"/> wants them.</summary>
public sealed partial class LoadUser
{
    // Of the request that is just ending; 0 without a response.
    private int _status;

    public bool MayShowSuccess =>
        _meter.Watch is { } watch && (watch.WantsAll || _iteration.HasRules || _iteration.Current.NeedsPage);

    private SeenRequests Seen => new(_load.Load.Program, _iteration);

    /// <summary>Whether it will show a response with this status, if its step judges nothing else.</summary>
    public bool WillShow(int status) => IsWatched(_iteration.ErrorOf(status));

    /// <param name="meter">Has counted it.</param>
    internal void Log(LoadMeter meter, LoggedRequest request, Instant at) => _load.Log?.Add(
        request with
        {
            User = _numberInJob + 1,
            Role = IsInSetup ? StepRole.Setup : request.Role,
            IsWarmUp = meter != _load.Meter,
        },
        at);

    private void Log(StepVerdict verdict, Duration? latency, Instant at)
    {
        if (_load.Log is null) return;

        Log(_meter, new(0, Step, _status, latency, verdict.Error) { SoftError = verdict.SoftError, Trace = Trace }, at);
        _status = 0;
    }

    private void Log(string? error, Duration? latency, Instant at) => Log(new StepVerdict(error, 0), latency, at);

    private bool IsWatched(string? error) => _meter.Watch?.Wants(Step, error, Trace is not null) == true;

    /// <summary>A redirect or a handshake, which no rule judges.</summary>
    private void ShowResponse(string? error, Response response)
    {
        if (IsWatched(error)) Show(Seen.WithResponse(error, response), response.At);
    }

    private void Show(
        SeenRequest seen, Instant at, bool wasWritten = true, IReadOnlyList<string>? sent = null)
    {
        _meter.Watch!.Count(seen, Trace is not null);
        var hasRequest = wasWritten && _iteration.Current.Step.WebSocket is not { Opens: false };
        _load.Show(this, seen, at, hasRequest, wasWritten && _hasTalked ? sent ?? Values : null);
    }
}
