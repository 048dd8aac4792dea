using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Nodes;

/// <summary>What a draining node still has to do or to wait for.</summary>
/// <param name="Reason">In words; empty if the node may stop.</param>
/// <param name="IsWork">Whether the node ends it by itself. Only for that does a stop wait.</param>
internal readonly record struct DrainRest(string Reason, bool IsWork)
{
    public static readonly DrainRest None = new("", IsWork: false);

    /// <param name="things">For example "workflow".</param>
    public static DrainRest Of(long count, string things) => count switch
    {
        0 => None,
        1 => new($"1 {things} still runs", IsWork: true),
        _ => new($"{count} {things}s still run", IsWork: true),
    };
}

/// <summary>Whether a node gets new work, and when it may stop.</summary>
/// <remarks>A node drains because an operator said so, or because its process was asked to stop. The first
/// can be taken back. A restart ends both.
/// A gate or manager may stop when it leads nothing, and a quorum of the others holds its data. If the others
/// can never be a quorum, it takes no new work, and waits for its open work to end.</remarks>
[Fingerprinted]
internal sealed partial class NodeDrain
{
    private bool _isStopAsked;
    private bool _isStopAllowed;

    /// <summary>Whether the node gets no new work.</summary>
    public bool IsDraining { get; private set; }

    /// <summary>Whether its process is asked to stop.</summary>
    public bool IsStopping => _isStopAsked;

    /// <summary>What the node waits for, as it tells others: empty if it may stop, null if it does not
    /// drain.</summary>
    public string? Told { get; private set; }

    /// <summary>When a node that was asked to stop no longer waits for its work.</summary>
    public Instant NextDeadline { get; private set; } = Instant.Never;

    /// <summary>An operator wants the node to drain, or no longer. False if that changes nothing.</summary>
    public bool Order(bool isDraining)
    {
        if (_isStopAsked || IsDraining == isDraining) return false;
        IsDraining = isDraining;
        return true;
    }

    /// <summary>The process was asked to stop. False if the node drains already.</summary>
    public bool AskToStop(Instant until)
    {
        var isNews = !IsDraining;
        (IsDraining, _isStopAsked) = (true, true);
        if (!_isStopAllowed) NextDeadline = Instant.Sooner(NextDeadline, until);
        return isNews;
    }

    /// <summary>Lets the process stop when its work is done or its time is over. True if others must be told
    /// something new.</summary>
    public bool Settle(Func<DrainRest> look, Turn turn)
    {
        if (!IsDraining && Told is null) return false;
        var rest = IsDraining ? look() : DrainRest.None;
        if (_isStopAsked && !_isStopAllowed && (!rest.IsWork || NextDeadline <= turn.Now))
        {
            (_isStopAllowed, NextDeadline) = (true, Instant.Never);
            turn.Outbox.Emit(new NodeEffect.AllowStop());
        }

        var told = IsDraining ? rest.Reason : null;
        if (told == Told) return false;
        if (told is null || Told is null) turn.Tell(new TelemetryEvent.DrainChanged(IsDraining));
        Told = told;
        return true;
    }

    public void CheckInvariants()
    {
        Invariant.Holds(IsDraining == Told is not null);
        Invariant.Holds(!_isStopAsked || IsDraining);
        Invariant.Holds(_isStopAsked || !_isStopAllowed);
        // A node that was asked to stop always has an end of its waiting.
        Invariant.Holds(_isStopAsked == (_isStopAllowed || NextDeadline != Instant.Never));
    }
}
