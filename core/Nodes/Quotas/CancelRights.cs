namespace Hyperscale.Det.Nodes.Quotas;

/// <summary>Whose jobs a caller may cancel.</summary>
/// <param name="OnlyOwner">The name of a token that may cancel only its own jobs; null for any other caller.
/// </param>
public readonly record struct CancelRights(string? OnlyOwner)
{
    /// <param name="owner">Null for a job without an owner, and for the jobs of all owners.</param>
    public bool Covers(string? owner) => OnlyOwner is null || OnlyOwner == owner;
}
