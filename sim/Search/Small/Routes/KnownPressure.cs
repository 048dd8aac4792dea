using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Sim.Search.Small.Routes;

/// <summary>What the workers of a datacenter really use, in percent.</summary>
internal sealed record ModelUse(int Cpu, int Memory)
{
    public static readonly ModelUse Low = new(10, 10);

    public int Worst => Math.Max(Cpu, Memory);
}

/// <summary>The pressure that a gate must see in one datacenter (AD-41).</summary>
/// <param name="managersGossip">Whether each report includes all earlier ones. Otherwise the gate cannot tell
/// which is newer, and must take the highest pressure.</param>
internal sealed class KnownPressure(bool managersGossip)
{
    private readonly List<(NodeId Manager, ModelUse Use, Instant At)> _reports = [];

    public bool IsHigh { get; private set; }

    public void OnHeard(NodeId manager, ModelUse use, Instant now)
    {
        _reports.RemoveAll(report => report.Manager == manager);
        _reports.Add((manager, use, now));
        IsHigh = GetPercent(now) >= (IsHigh ? 75 : 85);
    }

    /// <summary>Null if no report is fresh.</summary>
    public int? GetPercent(Instant now)
    {
        var fresh = _reports.Where(report => now - report.At <= KnownCores.Staleness)
            .Select(report => (int?)report.Use.Worst);
        return managersGossip ? fresh.LastOrDefault() : fresh.Max();
    }
}
