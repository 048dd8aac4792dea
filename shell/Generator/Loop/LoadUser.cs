using Hyperscale.Det.Loads.Meters;
using Hyperscale.Det.Shell.Generator.Meters;

namespace Hyperscale.Det.Shell.Generator.Loop;

/// <summary>Sends requests one after another, each when the answer to the last one has come. Plans say when
/// it begins, and hear when it is free again.</summary>
/// <param name="number">Its number among those of its loop, from 0.</param>
internal abstract class LoadUser(LoadLoop loop, int number)
{
    public int Number { get; } = number;

    /// <summary>Whether it can begin without a new connection.</summary>
    public abstract bool IsOpen { get; }

    /// <summary>Whether its last run had no step to send.</summary>
    public virtual bool WasRunEmpty => false;

    /// <summary>Whether its request under way, or the last one, belongs to its setup.</summary>
    public virtual bool IsInSetup => false;

    /// <summary>Of the request under way, or the last one.</summary>
    public RequestTiming Timing { get; } = new();

    protected LoadLoop Loop { get; } = loop;

    /// <summary>Where the request under way counts.</summary>
    protected virtual (LoadMeter Meter, int Step) Counted => (Loop.Meter, 0);

    /// <summary>Counts its <see cref="Timing"/>, just before it is told how the request ended.</summary>
    public void RecordTiming()
    {
        var (meter, step) = Counted;
        meter.Time(step, Timing);
    }

    /// <summary>An event of a streamed answer has come.</summary>
    public void RecordEvent(long now)
    {
        var ((meter, step), (phase, nanoseconds)) = (Counted, Timing.Event(now));
        meter.Time(step, phase, nanoseconds);
    }

    /// <summary>It has sent a message over a WebSocket.</summary>
    public void RecordMessage(int bytes)
    {
        var (meter, step) = Counted;
        meter.Sent(step, bytes);
    }

    /// <param name="meter">Takes what it measures.</param>
    public abstract void Begin(long now, LoadMeter meter);

    /// <summary>A request was answered in full.</summary>
    /// <param name="bytes">Of the body.</param>
    public abstract void OnAnswer(int status, long bytes, long latency, long now);

    /// <summary>A request got no answer.</summary>
    public abstract void OnFailed(string error, long now);

    /// <summary>A request got no answer in time.</summary>
    /// <param name="waited">In nanoseconds.</param>
    public abstract void OnTimedOut(long waited, long now);

    /// <summary>A limit of this machine kept a request from being sent.</summary>
    public abstract void OnRefused(string limit);

    /// <summary>The load was stopped in the middle of a request.</summary>
    /// <param name="wasSent">Whether any of it may have left.</param>
    public abstract void OnStopped(bool wasSent);

    /// <summary>The load has ended while it slept.</summary>
    public virtual void Abandon() => throw new InvalidOperationException("it does not sleep");

    /// <summary>The time that it wanted to wait is over.</summary>
    public virtual void Wake(long now) => throw new InvalidOperationException("it does not sleep");
}
