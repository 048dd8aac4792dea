using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Shell.Node.Json;

/// <summary>How a worker would guard workloads on this host.</summary>
/// <param name="Enforcer">The one that it would use.</param>
/// <param name="Enforcers">All there are, the best first.</param>
public sealed record DoctorJson(
    string Enforcer,
    IReadOnlyList<EnforcerJson> Enforcers,
    int Cores,
    long MemoryTotalBytes,
    long MemoryUsedBytes,
    bool GuardsEnabled,
    Duration SampleInterval,
    Duration GracePeriod,
    double WarnThreshold,
    double ThrottleThreshold,
    double KillThreshold,
    IReadOnlyList<LoadToolJson> LoadTools)
{
    /// <summary>Addresses of the node that are not protected, one sentence each; null without a node's
    /// file.</summary>
    public IReadOnlyList<string>? Unprotected { get; init; }

    /// <summary><c>native</c> with Linux's own calls, else <c>portable</c>.</summary>
    public string Platform { get; init; } = "";

    /// <summary>How it differs from the native one, one sentence each.</summary>
    public IReadOnlyList<string> Differences { get; init; } = [];

    /// <summary>What the host gives a node.</summary>
    public IReadOnlyList<HostCheckJson> Checks { get; init; } = [];
}

/// <param name="Advice">What to do; null if all is well.</param>
public sealed record HostCheckJson(string Name, string Finding, string? Advice)
{
    /// <summary>Whether the node cannot work like this, or the check could not be made.</summary>
    internal bool IsFailed { get; init; }
}

/// <param name="Path">Its program; null if it is not installed.</param>
/// <param name="Install">How it is usually installed.</param>
public sealed record LoadToolJson(string Name, string? Path, string Install);

/// <param name="Fault">Why it cannot be used; null when it can.</param>
public sealed record EnforcerJson(string Name, string? Fault);
