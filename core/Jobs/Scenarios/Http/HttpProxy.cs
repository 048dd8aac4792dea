namespace Hyperscale.Det.Jobs.Scenarios.Http;

/// <summary>The HTTP proxy of a scenario, with all values filled in.</summary>
/// <param name="Host">A name or an address; an IPv6 address has no brackets.</param>
/// <param name="Login">User name and password, joined by a colon; null without them.</param>
public sealed record HttpProxy(string Host, int Port, string? Login)
{
    /// <summary>Host and port, as a URL has them.</summary>
    public string Address =>
        Host.Contains(':', StringComparison.Ordinal) ? $"[{Host}]:{Port}" : $"{Host}:{Port}";

    // A record prints its fields, and the password must not be printed.
    public override string ToString() => Address;
}
