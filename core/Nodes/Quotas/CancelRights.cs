using Hyperscale.Det.Results;

namespace Hyperscale.Det.Nodes.Quotas;

/// <summary>Whose jobs a caller may cancel.</summary>
/// <param name="OnlyOwner">The name of a token that may cancel only its own jobs; null for any other caller.
/// </param>
public readonly record struct CancelRights(string? OnlyOwner)
{
    /// <param name="owner">Null for a job without an owner.</param>
    public bool Covers(string? owner) => OnlyOwner is null || OnlyOwner == owner;

    /// <summary>Whether the caller may cancel every job that the filter can match. A stop that silently left
    /// out the jobs of others would let their load run on.</summary>
    public bool CoversAll(JobFilter filter) => Covers(filter.Owner);
}
