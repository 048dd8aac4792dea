using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Nodes.Client;

/// <summary>Decides for one request which gate is asked next and when, when to give up, and whether the
/// outcome is unknown. The simulated client and the commands both follow it.</summary>
/// <remarks>The gates are asked in rounds. Within a round there is no pause, because one gate's trouble says
/// nothing about the next. A round is never cut short, so a gate that hangs cannot hide one that works. The
/// last round begins when the time is up.</remarks>
[Fingerprinted]
public sealed partial class GateTries
{
    /// <summary>How often the pause can double: up to a million times the shortest one.</summary>
    private const int DoublingsMax = 20;

    private readonly RequestEffect _effect;
    [NotInFingerprint("follows from the request and the settings")]
    private readonly TryLimits _limits;

    // Until when each gate asked to be left alone.
    private readonly Instant[] _restsUntil;
    private Instant _since;
    private int _rounds;
    private int _turnsLeft;
    private bool _isAnybodyThere;
    private bool _mayBeDone;

    /// <param name="first">Index of the gate to ask first.</param>
    /// <param name="isPatient">Whether to go on if no gate can be reached. Without it, a wrong address fails
    /// at once. A client that knows that the gates exist waits for their restart.</param>
    public GateTries(
        RequestEffect effect, TryLimits limits, int gates, int first, bool isPatient, Instant now)
    {
        Invariant.Holds(first >= 0 && first < gates);
        (_effect, _limits, _isAnybodyThere) = (effect, limits, isPatient);
        _restsUntil = new Instant[gates];
        (Gate, AskAt, _since, _turnsLeft) = (first, now, now, gates - 1);
    }

    /// <summary>Index of the gate that is asked now or next.</summary>
    public int Gate { get; private set; }

    /// <summary>When to ask <see cref="Gate"/>; never once the request is given up.</summary>
    public Instant AskAt { get; private set; }

    /// <summary>Whether a gate was asked and has not answered.</summary>
    public bool IsAsking { get; private set; }

    /// <summary>Whether a request that ends now, for whatever reason, may have changed something.</summary>
    public bool IsOutcomeUnknown => _effect != RequestEffect.Harmless && (_mayBeDone || IsAsking);

    private Instant GiveUpAt =>
        _since + (IsOutcomeUnknown ? _limits.GiveUpInDoubtAfter : _limits.GiveUpAfter);

    /// <summary>The request goes to <see cref="Gate"/>. Returns how long to wait for its answer.</summary>
    public Duration Ask()
    {
        Invariant.Holds(!IsAsking);
        Invariant.Holds(AskAt != Instant.Never);
        IsAsking = true;
        return _limits.AnswerWithin;
    }

    /// <summary>The gate sent a part of a long answer, so the time limit begins again.</summary>
    public void Hear(Instant now)
    {
        Invariant.Holds(IsAsking);
        _since = now;
    }

    /// <summary>The try brought no answer. Returns whether there is another: at <see cref="AskAt"/>, with
    /// <see cref="Gate"/>.</summary>
    /// <param name="retryAfter">How long the gate asked to be left alone.</param>
    public bool Miss(TryFault fault, Duration retryAfter, Instant now, Rng rng)
    {
        Invariant.Holds(IsAsking);
        IsAsking = false;
        // A timer of the host may fire a little early. That must not add a round.
        now = Instant.Later(now, AskAt);
        // Nothing takes the doubt back: what a later gate says is only about its own try.
        _mayBeDone |= fault is TryFault.Unanswered or TryFault.Crashed;
        _isAnybodyThere |= fault != TryFault.Unreached;
        // One answer must not keep a gate out for good.
        _restsUntil[Gate] = now + Duration.Shorter(retryAfter, _limits.GiveUpInDoubtAfter);

        if (fault is TryFault.Refused or TryFault.Crashed) return GiveUp();
        if (TakeTurn(now)) return true;
        if (!_isAnybodyThere || now >= GiveUpAt) return GiveUp();

        var nextRound = Instant.Later(now + NextPause(rng), _restsUntil.Min());
        _turnsLeft = _restsUntil.Length;
        Invariant.Holds(TakeTurn(Instant.Sooner(nextRound, GiveUpAt)));
        return true;
    }

    /// <summary>Goes to the round's next gate that does not rest. In the last round none rests.</summary>
    private bool TakeTurn(Instant at)
    {
        while (_turnsLeft > 0)
        {
            _turnsLeft--;
            (Gate, AskAt) = ((Gate + 1) % _restsUntil.Length, at);
            if (Instant.Sooner(_restsUntil[Gate], GiveUpAt) <= at) return true;
        }

        return false;
    }

    /// <summary>A random pause, so that clients that failed together do not return together.</summary>
    private Duration NextPause(Rng rng)
    {
        var doublings = Math.Min(_rounds++, DoublingsMax);
        var longest = _limits.BackoffMin.Nanoseconds > _limits.BackoffMax.Nanoseconds >> doublings
            ? _limits.BackoffMax
            : _limits.BackoffMin * (1L << doublings);
        return rng.Between(longest / 2, longest);
    }

    private bool GiveUp()
    {
        AskAt = Instant.Never;
        return false;
    }
}
