using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Jobs.Scenarios.Iterations;

/// <summary>Decides when one user goes through its setup steps.</summary>
/// <remarks>A user waits longer after each setup that fails, and after each one whose session the target
/// refuses at once. So a broken login gets few requests, however high the load is.</remarks>
/// <param name="again">Null if one setup lasts for ever.</param>
/// <param name="user">Its number in the job.</param>
public sealed class UserSession(SetupAgain? again, long user)
{
    /// <summary>A user gives up after so many setups if none has succeeded.</summary>
    public const int TriesMax = 5;

    /// <summary>Ends a load in which no user got through its setup. A retry would only send more failing
    /// logins, so there is none.</summary>
    public const int NoSessionExitCode = 6;

    public const string RefusedNote = "a response with a status of setupAgain ended a user's session";

    private static readonly Duration FirstPause = Duration.FromSeconds(1);
    private static readonly Duration PauseMax = Duration.FromSeconds(30);

    private bool _isValid;
    private bool _wasValid;

    // Since the last setup.
    private long _runs;

    // Setups in a row that failed, or whose first iteration was refused.
    private int _strikes;

    /// <summary>When its last setup began.</summary>
    public Instant Began { get; private set; }

    /// <summary>The user sends nothing before.</summary>
    public Instant NotBefore { get; private set; }

    /// <summary>Whether its last setup was of no use.</summary>
    public bool IsTroubled => _strikes > 0;

    /// <summary>What the result says after a setup has failed.</summary>
    public string FailureNote => HasGivenUp
        ? $"a user gave up and made no load, because its setup failed {TriesMax} times"
        : "a user's setup failed, so that user waited and sent no load";

    /// <summary>A user that had a session once never gives up, because the target may recover.</summary>
    public bool HasGivenUp => !_wasValid && _strikes >= TriesMax;

    /// <summary>At least one iteration follows each setup, however soon it expires.</summary>
    public bool NeedsSetup(Instant now) => !_isValid || (_runs > 0 && now - Began >= again?.After);

    public void OnSetupBegan(Instant now) => (Began, _isValid, _runs) = (now, false, 0);

    public void OnSetupSucceeded() => (_isValid, _wasValid) = (true, true);

    public void OnSetupFailed(Instant now)
    {
        _strikes++;
        NotBefore = now + Pause();
    }

    /// <summary>A step of an iteration got a response. True if that ends the session.</summary>
    public bool OnStatus(int status)
    {
        if (!_isValid || again?.Statuses.Contains(status) != true) return false;
        (_isValid, _strikes) = (false, _runs == 0 ? _strikes + 1 : 0);
        NotBefore = Began + Pause();
        return true;
    }

    public void OnRunEnded()
    {
        _runs++;
        if (_isValid) _strikes = 0;
    }

    // Up to half as long again, so that users who failed together do not come back together.
    private Duration Pause()
    {
        var pause = Duration.Shorter(FirstPause * (1L << Math.Clamp(_strikes - 1, 0, 10)), PauseMax);
        return Rng.Stream((ulong)user, "setup pause", n: (ulong)_strikes).Between(pause, pause + (pause / 2));
    }
}
