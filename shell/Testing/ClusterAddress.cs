namespace Hyperscale.Det.Testing;

/// <summary>How to reach a running cluster.</summary>
/// <param name="gates">The URLs of its gates. If one does not answer, the client asks the next.</param>
public sealed class ClusterAddress(params IEnumerable<string> gates)
{
    /// <summary>The URLs of the gates.</summary>
    public IReadOnlyList<string> Gates { get; } = [.. gates];

    /// <summary>For gates that ask for one. By default it comes from <c>HYPERSCALE_TOKEN</c>.</summary>
    public string? Token { get; init; }

    /// <summary>The file with the certificate authority of the gates. By default <c>HYPERSCALE_CA</c> names
    /// it, or the system's authorities count.</summary>
    public string? CaFile { get; init; }

    /// <summary>The gates in <c>HYPERSCALE_GATE</c>; null if it is empty or not set.</summary>
    public static ClusterAddress? FromEnvironment() =>
        Environment.GetEnvironmentVariable("HYPERSCALE_GATE")
            ?.Split(',', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries)
            is { Length: > 0 } urls
            ? new(urls)
            : null;
}
