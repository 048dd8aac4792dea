using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;

namespace Hyperscale.Det.Sim.Search.Small.Routes;

/// <summary>What a gate must have learned (AD-45), from the true overheads and the rules in core's page on
/// routing.</summary>
internal sealed class LearnedOverheads(Rules rules)
{
    public const string Rule = "learns-the-truth";

    private const double CapMs = 60_000;
    private const double Weight = 0.2;
    private const int SamplesForFullTrust = 10;

    private static readonly Duration ForgottenAfter = Duration.FromSeconds(300);

    private readonly Dictionary<string, (double MeanMs, int Samples, long Job, Instant At)> _learned = [];

    public void OnUnanswered(string datacenter, ModelJob job, Instant now) =>
        Add(datacenter, job, CapMs, now);

    public void OnResult(string datacenter, ModelJob job, TelemetryEvent? told, Instant now)
    {
        var counts = !job.Fails && Add(datacenter, job, Math.Min(CapMs, job.Overhead.Milliseconds), now);
        var (mean, samples, _, _) = _learned.GetValueOrDefault(datacenter);
        var trust = Math.Min(1, (double)samples / SamplesForFullTrust);
        var isRight = told is TelemetryEvent.LatencyObserved(_, var observedMs, _, var confidence, _)
            ? counts && Math.Abs(observedMs - mean) < 0.01 && Math.Abs(confidence - trust) < 0.001
            : !counts;
        rules.Require(
            Rule, isRight,
            () => $"{datacenter} has added {job.Overhead} to {job.Id}. The gate has learned "
                + $"{told?.ToString() ?? "nothing"}; right is "
                + (counts ? $"{mean:0.##} ms of {samples} samples" : "nothing"));
    }

    private bool Add(string datacenter, ModelJob job, double ms, Instant now)
    {
        var known = _learned.GetValueOrDefault(datacenter);
        if (job.Id.Op < known.Job) return false;
        _learned[datacenter] = known.Samples == 0 || now - known.At >= ForgottenAfter
            ? (ms, 1, job.Id.Op, now)
            : (((1 - Weight) * known.MeanMs) + (Weight * ms), known.Samples + 1, job.Id.Op, now);
        return true;
    }
}
