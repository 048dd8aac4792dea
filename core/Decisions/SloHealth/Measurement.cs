using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Decisions.SloHealth;

/// <summary>A <see cref="RequestLatency"/> on the clock of a gate.</summary>
/// <param name="Latency">Its ages count from <paramref name="HeardAt"/>.</param>
[Fingerprinted]
internal sealed partial record Measurement(RequestLatency Latency, Instant HeardAt)
{
    /// <summary>Reports are some time on their way, so times that differ by less are the same.</summary>
    public static readonly Duration Blur = Duration.FromSeconds(2);

    public string Request => Latency.Request;

    public string Target { get; } = RequestName.TargetOf(Latency.Request);

    public Instant From => HeardAt - Latency.From;

    public Instant Until => HeardAt - Latency.Summary.Age;

    public Duration Length => Until - From;

    public bool Follows(Measurement earlier) => From + Blur >= earlier.Until;

    /// <summary>With the ages that it has now.</summary>
    public RequestLatency GetLatency(Instant now) =>
        Latency with { From = now - From, Summary = Latency.Summary with { Age = now - Until } };
}
