using Hyperscale.Det.Jobs.Scenarios.Iterations;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Load.Meters;
using Hyperscale.Det.Results;

namespace Hyperscale.Det.Load;

/// <summary>Passes on single requests of a user: in full if the machine's <see cref="RequestWatch"/> wants
/// them, and in short to its <see cref="RequestLog"/>.</summary>
internal sealed class UserWatch(LoadMachine load, LoadUser user, Iteration iteration, long numberInJob)
{
    /// <summary>Of the request that is just ending; 0 without a response.</summary>
    public int Status { get; set; }

    public bool MayShowSuccess =>
        user.Meter.Watch is { } watch
            && (watch.WantsAll || iteration.HasRules || iteration.Current.NeedsPage);

    public SeenRequests Seen => new(load.Load.Program, iteration);

    public bool Wants(string? error) =>
        user.Meter.Watch?.Wants(user.Step, error, user.Trace is not null) == true;

    /// <summary>A redirect or a handshake, which no rule judges.</summary>
    public void ShowResponse(string? error, Response response)
    {
        if (Wants(error)) Show(Seen.WithResponse(error, response), response.At);
    }

    public void Show(SeenRequest seen, Instant at, bool wasWritten = true, IReadOnlyList<string>? sent = null)
    {
        user.Meter.Watch?.Count(seen, user.Trace is not null);
        var hasRequest = wasWritten && iteration.Current.Step.WebSocket is not { Opens: false };
        load.Show(user, seen, at, hasRequest, wasWritten && user.HasTalked ? sent ?? user.Values : null);
    }

    public void Log(string? error, Duration? latency, Instant at, string? softError = null)
    {
        if (load.Log is null) return;

        var request = new LoggedRequest(user.Step, Status, latency, error) { SoftError = softError };
        Log(user.Meter, request with { Trace = user.Trace }, at);
        Status = 0;
    }

    /// <param name="meter">Has counted it.</param>
    public void Log(LoadMeter meter, LoggedRequest request, Instant at)
    {
        var role = user.IsInSetup && request.Role == StepRole.Load ? StepRole.Setup : request.Role;
        load.Log?.Add(
            request with { User = numberInJob + 1, Role = role, IsWarmUp = meter != load.Meter }, at);
    }
}
