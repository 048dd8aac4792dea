using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Results.Reports.Json;

/// <summary>Puts failed and traced requests on the time axis of a job's plots.</summary>
/// <remarks>That axis begins with the job's first load. A worker counts from the start of its own attempt,
/// which can wait for another workflow or follow a lost attempt.</remarks>
internal sealed class JobTimeAxis(IEnumerable<SlotWorkflow> runs)
{
    private readonly List<AttemptStats> _attempts =
    [
        .. from run in runs
           from part in run.Parts
           where part.Stats.Began is not null
           orderby part.Stats.Began!.Value.UnixMilliseconds
           select part.Stats,
    ];

    public Duration Place(FailureSample sample) =>
        sample.After + FindDelay(attempt => attempt.Failures.Contains(sample));

    public Duration Place(TracedRequest request) =>
        request.After + FindDelay(attempt => attempt.Slowest.Contains(request));

    private Duration FindDelay(Predicate<AttemptStats> hasRequest)
    {
        if (_attempts.Find(hasRequest) is not { Began: { } began }) return Duration.Zero;
        return began - _attempts[0].Began!.Value;
    }
}
