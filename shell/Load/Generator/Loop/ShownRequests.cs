using System.Collections.Concurrent;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Jobs.Scenarios;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results;
using Hyperscale.Det.Results.Measurement;

namespace Hyperscale.Det.Shell.Load.Generator.Loop;

/// <summary>Takes the requests that the loops of a load show: it keeps samples of failures, and passes each
/// one on for <c>hyperscale try</c>.</summary>
/// <param name="onEach">Null unless somebody wants every request.</param>
internal sealed class ShownRequests(ScenarioSpec scenario, Action<SeenRequest>? onEach)
{
    // A sample does not show the body of the request, and looks only at its beginning.
    private const int SentBytesMax = 16 * 1024;

    private readonly SecretMask _secrets = new(JobSecrets.In(scenario));

    // To mask takes time, so the thread that reports does it.
    private readonly ConcurrentQueue<(SeenRequest Seen, Duration After)> _unmasked = new();
    private IReadOnlyList<FailureSample> _samples = [];

    /// <param name="after">Since the load began.</param>
    public void Take(SeenRequest seen, Duration after)
    {
        onEach?.Invoke(MaskOf(seen).Of(seen, int.MaxValue));
        if (seen.Failure is not null) _unmasked.Enqueue((seen, after));
    }

    /// <summary>The samples so far; from one thread at a time.</summary>
    public IReadOnlyList<FailureSample> Samples()
    {
        while (_unmasked.TryDequeue(out var next))
        {
            var sample = MaskOf(next.Seen).Of(next.Seen, SentBytesMax)
                .ToSample(scenario.Steps[next.Seen.Step].Name, next.After);
            _samples = FailureSample.Merge(_samples, [sample]);
        }

        return _samples;
    }

    public IReadOnlyList<AssetStats> Mask(IReadOnlyList<AssetStats> assets) =>
    [
        .. assets.Select(
            asset => asset with { Url = ClippedText.Of(_secrets.Of(asset.Url), AssetStats.UrlLengthMax) }),
    ];

    private SecretMask MaskOf(SeenRequest seen) =>
        seen.FromSecrets is [] ? _secrets : new([.. JobSecrets.In(scenario), .. seen.FromSecrets]);
}
