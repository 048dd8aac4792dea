using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results;

namespace Hyperscale.Det.Load.Meters;

/// <summary>Says which requests of one machine are shown: the first failures of each step and kind, or every
/// request.</summary>
public sealed class RequestWatch(bool wantsAll)
{
    // Traced requests count apart, because they are rare and come first in the result.
    private readonly SortedMap<int, SortedMap<string, int>> _shown = [];
    private readonly int[] _kinds = new int[2];

    /// <summary>Whether it wants requests that succeed too.</summary>
    public bool WantsAll => wantsAll;

    /// <summary>Characters of a body that are shown. Masking makes a text shorter, and a sample should still
    /// be full.</summary>
    public static int TextLengthMax(bool wantsAll) =>
        wantsAll ? 1024 * 1024 : 2 * FailureSample.TextLengthMax;

    /// <param name="error">Null for a request that succeeded.</param>
    public bool Wants(int step, string? error, bool isTraced)
    {
        if (wantsAll || error is null) return wantsAll;
        var key = KeyOf(step, isTraced);
        var count = _shown.GetValueOrDefault(key)?.GetValueOrDefault(error) ?? 0;
        return count > 0 ? count < FailureSample.OfKindMax : _kinds[key % 2] < FailureSample.CountMax;
    }

    public void Count(SeenRequest seen, bool isTraced)
    {
        if (seen.Failure is not { } error) return;
        var key = KeyOf(seen.Step, isTraced);
        if (!_shown.TryGetValue(key, out var ofStep)) _shown.Add(key, ofStep = []);
        if (ofStep.TryAdd(error, 0)) _kinds[key % 2]++;
        ofStep[error]++;
    }

    private static int KeyOf(int step, bool isTraced) => (2 * step) + (isTraced ? 1 : 0);
}
