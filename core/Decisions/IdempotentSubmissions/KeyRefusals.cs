namespace Hyperscale.Det.Decisions.IdempotentSubmissions;

/// <summary>Why a gate cannot make a job of a submission.</summary>
public enum RefusalCause : byte
{
    /// <summary>The job breaks a rule, or names what the cluster's files do not have.</summary>
    InvalidJob,

    WorkersTooSmall,

    /// <summary>No datacenter is well enough.</summary>
    NoDatacenter,
}

/// <summary>What becomes of the key of a job that is not taken. Only a final refusal keeps it, so that the
/// client can repeat the submission once the cluster has changed.</summary>
public static class KeyRefusals
{
    /// <summary>Whether the key gets the refusal as its answer for good.</summary>
    public static bool TakesKey(RefusalCause cause) => cause switch
    {
        RefusalCause.InvalidJob => true,
        // A larger worker or a datacenter may come later.
        RefusalCause.WorkersTooSmall or RefusalCause.NoDatacenter => false,
    };

    /// <summary>Why a job whose key is pending gives it back; null if it goes on looking.</summary>
    /// <param name="sizeFault">Null if some workers are large enough.</param>
    /// <param name="refusals">What datacenters have said; empty if none has refused it.</param>
    /// <param name="hasProspect">Whether a datacenter has a slot of the job, or is likely to take one.
    /// </param>
    public static string? FindWithdrawalReason(string? sizeFault, string refusals, bool hasProspect) =>
        sizeFault ?? (refusals == "" || hasProspect ? null : $"every datacenter refused the job: {refusals}");
}
