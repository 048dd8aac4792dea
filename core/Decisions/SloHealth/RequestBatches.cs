using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Decisions.SloHealth;

/// <summary>The last whole batches of one request in one datacenter, with no pause between them.</summary>
/// <remarks>A sum over minutes would mix different times: a red build and a green one, or a stress test and a
/// light job.</remarks>
[Fingerprinted]
internal sealed partial class RequestBatches
{
    private const int KeptMax = 4;

    // One bad batch may be a pause of the target's garbage collector.
    private const int SharedMin = 2;

    private readonly List<Measurement> _batches = [];

    public Measurement Newest => _batches[^1];

    /// <summary>False for a batch that it has already.</summary>
    public bool Add(Measurement batch)
    {
        if (_batches is [.., var last] && batch.From < last.From + (last.Length / 2)) return false;
        if (_batches is [.., var before] && batch.From > before.Until + Measurement.Blur) _batches.Clear();
        _batches.Add(batch);
        if (_batches.Count > KeptMax) _batches.RemoveAt(0);
        return true;
    }

    /// <summary>Null unless it was clearly worse than the other one for all the time that they share.
    /// </summary>
    public RequestFinding? FindEvidence(RequestBatches other, SloConfig config)
    {
        var from = Instant.Later(_batches[0].From, other._batches[0].From);
        var until = Instant.Sooner(Newest.Until, other.Newest.Until);
        var (own, others) = (_batches.FindAll(IsShared), other._batches.FindAll(IsShared));
        var isProven = own.Count >= SharedMin && others.Count >= SharedMin
            && own.Concat(others).All(batch => batch.Length <= until - from)
            && own.TrueForAll(bad => others.TrueForAll(
                good => RequestComparison.Of(bad.Latency, good.Latency, config).IsWorse));
        return isProven ? new RequestFinding(own[^1], others[^1].Latency) : null;

        bool IsShared(Measurement batch) =>
            batch.From + Measurement.Blur < until && batch.Until > from + Measurement.Blur;
    }
}
