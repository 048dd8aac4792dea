using Hyperscale.Det.Jobs.Scenarios.Iterations;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results;

namespace Hyperscale.Det.Load.Meters;

/// <summary>One request, as the meter has counted it.</summary>
/// <param name="Status">0 without a response.</param>
public readonly record struct LoggedRequest(int Step, int Status, Duration? Latency, string? Error)
{
    /// <summary>Its <c>${vu}</c>.</summary>
    public long User { get; init; }

    public WallTime Began { get; init; }

    public StepRole Role { get; init; }

    public bool IsWarmUp { get; init; }

    /// <summary>A soft check that has failed.</summary>
    public string? SoftError { get; init; }

    public IterationTrace? Trace { get; init; }

    public bool HasFailed => (Error ?? SoftError) is not null;
}

/// <summary>The requests of one machine that its host has not taken yet.</summary>
public sealed class RequestLog(bool wantsOnlyFailures)
{
    private Instant _began;
    private WallTime _wall;

    /// <summary>The host clears it after each turn.</summary>
    public List<LoggedRequest> Ended { get; } = [];

    internal void Begin(Instant now, WallTime wall) => (_began, _wall) = (now, wall);

    internal void Add(LoggedRequest request, Instant ended)
    {
        if (wantsOnlyFailures && !request.HasFailed) return;

        var sinceStart = ended - _began - (request.Latency ?? Duration.Zero);
        Ended.Add(request with { Began = _wall + Duration.Longer(Duration.Zero, sinceStart) });
    }
}
