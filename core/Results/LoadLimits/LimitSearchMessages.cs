using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Results.LoadLimits;

public abstract record LimitInput
{
    private LimitInput() { }

    /// <summary>Time passed; the host sends it at <c>NextDeadline</c>.</summary>
    public sealed record Tick : LimitInput;

    /// <summary>The job of a <see cref="LimitEffect.RunJob"/> ended.</summary>
    /// <param name="Ago">How long ago, if it had ended before this client asked for it; else null.</param>
    public sealed record JobEnded(int Number, LoadVerdict Verdict, Duration? Ago = null) : LimitInput;

    /// <summary>The user ended the search. The host has cancelled the job that ran.</summary>
    public sealed record Interrupted : LimitInput;
}

public abstract record LimitEffect
{
    private LimitEffect() { }

    /// <param name="Number">Counts the jobs of the search, from 1.</param>
    public sealed record RunJob(int Number, long Level, StepPurpose Purpose) : LimitEffect;

    /// <param name="Held">The highest level that held below <paramref name="Missed"/>; null for none.</param>
    /// <param name="Missed">The lowest level that did not hold; null for none.</param>
    public sealed record Finish(LimitOutcome Outcome, long? Held, long? Missed) : LimitEffect;
}

public enum LimitVerdict : byte { Accepted, Early, Unexpected }

/// <summary>Why the search runs a job.</summary>
public enum StepPurpose : byte
{
    Rise,
    Narrow,
    Confirm,

    /// <summary>Repeats a low load that held, to see if the target has recovered. It is no trial.</summary>
    Recovery,
}

/// <summary>What a job says about its load.</summary>
public enum LoadVerdict : byte
{
    Held,

    /// <summary>The target crossed a threshold, or failed a setup.</summary>
    Crossed,

    /// <summary>The generators could not make or measure the load. So the target was not tested.</summary>
    GeneratorLimit,

    Failed,
    Cancelled,

    /// <summary>A threshold measured nothing, or the scenario did not run at this load. The target crossed
    /// no threshold.</summary>
    Undecided,
}

/// <summary>How a search ended.</summary>
public enum LimitOutcome : byte
{
    TargetLimit,
    MaximumHolds,
    NothingHolds,
    GeneratorLimit,
    NotRecovered,

    /// <summary>Trials contradicted each other until none were left.</summary>
    Unsteady,
    Failed,
    Cancelled,

    /// <summary>A trial proved nothing, and the next one would not either.</summary>
    Undecided,
}
