using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Foundations.Links;

/// <summary>Decides when a worker without a file asks the gates where its managers are: when it loses a
/// manager or its lease, and then less and less often.</summary>
public sealed class AddressQuestions(Rng rng)
{
    private static readonly Duration PauseMin = Duration.FromSeconds(2);
    private static readonly Duration PauseMax = Duration.FromSeconds(30);

    private int _losses;
    private Duration _pause;
    private Instant _dueAt;

    /// <param name="unreachable">How many managers it cannot connect to.</param>
    public bool TakeDue(int unreachable, bool hasLease, Instant now)
    {
        var losses = unreachable + (hasLease ? 0 : 1);
        // A worker that has just started has no lease yet.
        if (losses > _losses) (_pause, _dueAt) = (PauseMin, unreachable > 0 ? now : now + PauseMin);
        _losses = losses;
        if (losses == 0 || now < _dueAt) return false;

        // A fleet does not ask in step.
        _dueAt = now + rng.Between(_pause / 2, _pause);
        _pause = Duration.Shorter(_pause * 2, PauseMax);
        return true;
    }
}
