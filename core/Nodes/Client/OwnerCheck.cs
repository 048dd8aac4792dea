using Hyperscale.Det.Protocol;
using Hyperscale.Det.Results;

namespace Hyperscale.Det.Nodes.Client;

/// <summary>Tells a mistyped owner from one who has no open job. An owner is real if a token or a job has the
/// name; a removed token leaves its jobs behind.</summary>
/// <remarks>It comes after the <see cref="MassCancel"/>, so it delays no stop.</remarks>
public static class OwnerCheck
{
    /// <summary>The search for any job of the owner; null if the report needs no check.</summary>
    public static ClientRequest.ListJobs? FindSearch(string owner, bool hasToken, MassCancelReport report) =>
        !hasToken && report is { IsStopped: true, Jobs.Count: 0 }
            ? new(Limit: 1, LocalOnly: false) { Filter = new JobFilter(Owner: owner) }
            : null;

    public static OwnerVerdict Judge(ClientResponse found) => found switch
    {
        ClientResponse.Jobs { List.Count: > 0 } => OwnerVerdict.Real,
        ClientResponse.Jobs jobs when !ListGaps.LacksJobs(jobs.Missing) => OwnerVerdict.Unknown,
        _ => OwnerVerdict.Unsearched,
    };
}

/// <summary>What an <see cref="OwnerCheck"/> has found.</summary>
public enum OwnerVerdict : byte { Real, Unknown, Unsearched }
