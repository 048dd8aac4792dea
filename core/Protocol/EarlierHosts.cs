namespace Hyperscale.Det.Protocol;

/// <summary>The hosts that a datacenter had before it was rebuilt.</summary>
public static class EarlierHosts
{
    /// <summary>Begins the problem that lasts until their load is known to have stopped.</summary>
    public static string DescribeDoubt(string datacenter) =>
        $"{datacenter} has new managers, and its earlier hosts may still send load. Shut them down, and run "
        + $"'hyperscale dismiss {datacenter}'";
}
