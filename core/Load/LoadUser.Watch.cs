using Hyperscale.Det.Kernel;
using Hyperscale.Det.Load.Meters;
using Hyperscale.Det.Results;

namespace Hyperscale.Det.Load;

/// <summary>Shows single requests, if the machine's <see cref="RequestWatch"/> wants them.</summary>
public sealed partial class LoadUser
{
    public bool MayShowSuccess =>
        _meter.Watch is { } watch && (watch.WantsAll || _iteration.HasRules || _iteration.Current.NeedsPage);

    private SeenRequests Seen => new(_load.Load.Program, _iteration);

    /// <summary>Whether it will show a response with this status, if its step judges nothing else.</summary>
    public bool WillShow(int status) => IsWatched(_iteration.ErrorOf(status));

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
