using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results;

namespace Hyperscale.Det.Loads.Meters;

/// <summary>Says which requests of one machine are shown: the first failures of each step and kind, or every
/// request.</summary>
public sealed class RequestWatch(bool wantsAll)
{
    private readonly SortedMap<int, SortedMap<string, int>> _shown = [];
    private int _kinds;

    /// <summary>Whether it wants requests that succeed too.</summary>
    public bool WantsAll => wantsAll;

    /// <summary>Characters of a body that are shown. Masking makes a text shorter, and a sample should still
    /// be full.</summary>
    public static int TextLengthMax(bool wantsAll) =>
        wantsAll ? 1024 * 1024 : 2 * FailureSample.TextLengthMax;

    /// <param name="error">Null for a request that succeeded.</param>
    public bool Wants(int step, string? error)
    {
        if (wantsAll || error is null) return wantsAll;
        var count = _shown.GetValueOrDefault(step)?.GetValueOrDefault(error) ?? 0;
        return count > 0 ? count < FailureSample.OfKindMax : _kinds < FailureSample.CountMax;
    }

    public void Count(SeenRequest seen)
    {
        if (seen.Error is not { } error) return;
        if (!_shown.TryGetValue(seen.Step, out var ofStep)) _shown.Add(seen.Step, ofStep = []);
        if (ofStep.TryAdd(error, 0)) _kinds++;
        ofStep[error]++;
    }
}
