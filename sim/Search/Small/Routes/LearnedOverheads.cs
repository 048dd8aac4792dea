using Hyperscale.Det.Decisions.RouteLearning;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;

namespace Hyperscale.Det.Sim.Search.Small.Routes;

internal sealed record SharedOverhead(string Datacenter, double MeanMs, int Samples, Duration Age);

/// <summary>What a gate must have learned (AD-45), from the true overheads and the rules in core's page on
/// routing.</summary>
internal sealed class LearnedOverheads(Rules rules)
{
    public const string Rule = "learns-the-truth";

    private const double CapMs = 60_000;
    private const double Weight = 0.2;
    private const int SamplesForFullTrust = 3;
    private const double UsualMs = 250;

    private static readonly Duration ForgottenAfter = Duration.FromMinutes(30);

    private readonly Dictionary<string, (double MeanMs, int Samples, long Job, Instant At)> _learned = [];

    public void OnUnanswered(ModelJob job, Instant now) => Add(job.Place.Name, job, CapMs, now);

    public void OnReserved(ModelJob job, double rttMs, Instant now)
    {
        var (ms, known) = ((now - job.Sent).Nanoseconds / 1e6, _learned.GetValueOrDefault(job.Place.Name));
        if (Math.Floor(ms) > rttMs + UsualMs && (ms > known.MeanMs || now - known.At >= ForgottenAfter))
            Add(job.Place.Name, job, Math.Min(CapMs, ms), now);
    }

    /// <summary>What a letter of this gate must carry.</summary>
    public List<SharedOverhead> Share(Instant now) =>
    [
        .. _learned.Where(one => now - one.Value.At < ForgottenAfter)
            .Select(one =>
                new SharedOverhead(one.Key, one.Value.MeanMs, one.Value.Samples, now - one.Value.At)),
    ];

    /// <summary>The gate with more samples is right. With equally many, the longer delay is.</summary>
    public void OnTold(List<SharedOverhead> told, Instant now)
    {
        foreach (var (datacenter, meanMs, samples, age) in told)
        {
            var own = _learned.GetValueOrDefault(datacenter);
            var isNewer = (samples, meanMs).CompareTo((own.Samples, own.MeanMs + 0.001)) > 0;
            if (isNewer || now - own.At >= ForgottenAfter)
                _learned[datacenter] = (meanMs, samples, own.Job, now - age);
        }
    }

    /// <summary>The trust in the mean fades until it is forgotten. The round trip makes up the rest.
    /// </summary>
    /// <param name="isBootstrap">Whether the gate has no coordinate yet, and so knows no round trip.</param>
    public void Compare(DatacenterRoutingScore score, bool isBootstrap, Instant now)
    {
        var (mean, samples, _, at) = _learned.GetValueOrDefault(score.Datacenter);
        var freshness = Math.Max(0, 1 - ((double)(now - at).Nanoseconds / ForgottenAfter.Nanoseconds));
        var trust = Math.Min(1, (double)samples / SamplesForFullTrust) * freshness;
        var rtt = isBootstrap ? 1 : score.PredictedRttMs;
        var right = mean <= rtt + UsualMs ? rtt : (trust * mean) + ((1 - trust) * rtt);
        rules.Require(
            Rule, Math.Abs(score.BlendedLatencyMs - right) < 0.01,
            () => $"a gate expects a delay of {score.BlendedLatencyMs:0.##} ms in {score.Datacenter}; "
                + $"right is {right:0.##} ms");
    }

    public void OnResult(ModelJob job, bool wasSent, TelemetryEvent? told, Instant now)
    {
        var datacenter = job.Place.Name;
        var counts =
            wasSent && !job.Fails && Add(datacenter, job, Math.Min(CapMs, job.Overhead.Milliseconds), now);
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
        var samples = job.Id.Op == known.Job ? known.Samples : known.Samples + 1;
        var kept = (1 - Weight) * (1 - ((double)(now - known.At).Nanoseconds / ForgottenAfter.Nanoseconds));
        _learned[datacenter] = known.Samples == 0 || now - known.At >= ForgottenAfter
            ? (ms, 1, job.Id.Op, now)
            : ((kept * known.MeanMs) + ((1 - kept) * ms), samples, job.Id.Op, now);
        return true;
    }
}
