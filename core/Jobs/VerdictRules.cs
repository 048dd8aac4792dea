namespace Hyperscale.Det.Jobs;

/// <summary>The rules by which a job's missing load is judged, oldest first. A job gets the newest that all
/// nodes know, and keeps them: reports are not stored, and its conclusion must not change.</summary>
public enum VerdictRules : byte
{
    /// <summary>Up to data format 13: only load with a known cause is missing.</summary>
    Causes,

    /// <summary>Formats 14 and 15: all load without proof is missing.</summary>
    Proof,

    /// <summary>Formats 16 and 17: the conclusion rests on all known counts, and on thresholds.</summary>
    Counts,

    /// <summary>From format 18: a threshold allows only what it counts, and no silence. Best effort does not
    /// forgive a load that ran and failed.</summary>
    Scopes,
}
