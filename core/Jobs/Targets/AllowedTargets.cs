using System.Collections.Immutable;

namespace Hyperscale.Det.Jobs.Targets;

/// <summary>Where jobs may send load.</summary>
/// <remarks>An address is allowed if the list has it. A host name is allowed if the list has it and the name
/// leads to a public address, or to one in the list. So nobody reaches a private network by giving its
/// address a name.</remarks>
public sealed class AllowedTargets
{
    private readonly ImmutableArray<TargetPattern> _patterns;

    private AllowedTargets(ImmutableArray<string> written, ImmutableArray<TargetPattern> patterns) =>
        (Written, _patterns) = (written, patterns);

    /// <summary>What an entry can be, for error messages.</summary>
    public static string Grammar => TargetPattern.Grammar;

    /// <summary>The entries as they were given.</summary>
    public ImmutableArray<string> Written { get; }

    /// <summary>Null, with the first wrong entry, if one cannot be read.</summary>
    public static AllowedTargets? TryParse(IEnumerable<string> entries, out string wrong)
    {
        wrong = "";
        ImmutableArray<string> written = [.. entries];
        var patterns = ImmutableArray.CreateBuilder<TargetPattern>();
        foreach (var entry in written)
        {
            if (TargetPattern.TryParse(entry) is { } pattern)
            {
                patterns.Add(pattern);
                continue;
            }

            wrong = entry;
            return null;
        }

        return new AllowedTargets(written, patterns.ToImmutable());
    }

    /// <summary>Whether a URL may have this host.</summary>
    /// <param name="host">A name or an address; an IPv6 address has no brackets.</param>
    public bool HasHost(string host, int port)
    {
        if (NetworkAddress.TryParse(host) is { } address) return HasAddress(address, port);
        var name = Plain(host);
        return _patterns.Any(pattern => pattern.HasName(name, port));
    }

    /// <summary>Whether a connection for this host may go to this address.</summary>
    public bool HasConnection(string host, NetworkAddress address, int port) =>
        HasHost(host, port)
        && (HasAddress(address, port)
            || (NetworkAddress.TryParse(host) is null && NetworkRange.IsPublic(address)));

    // A name may end with a dot, and its case does not count.
    internal static string Plain(string host) =>
        (host.EndsWith('.') ? host[..^1] : host).ToLowerInvariant();

    private bool HasAddress(NetworkAddress address, int port) =>
        _patterns.Any(pattern => pattern.HasAddress(address, port));
}
