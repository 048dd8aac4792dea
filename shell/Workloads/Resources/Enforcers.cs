using System.Runtime.Versioning;
using Hyperscale.Det.Shell.Platform;

namespace Hyperscale.Det.Shell.Workloads.Resources;

/// <summary>The ways of holding process trees back that this host may have, the best first.</summary>
internal static class Enforcers
{
    [SupportedOSPlatform("linux")]
    private static ICgroupKind[] Kinds => [new CgroupV2(), new CgroupV1()];

    /// <summary>The best that works here, for a worker: what earlier ones left running is ended.</summary>
    public static IResourceEnforcer Choose()
    {
        if (!Os.IsNative) return new PortableEnforcer();
        foreach (var kind in Kinds)
        {
            if (CgroupEnforcer.TryCreate(kind, out _) is not { } enforcer) continue;
            enforcer.EndLeftovers();
            return enforcer;
        }

        return new ProcEnforcer();
    }

    /// <summary>What keeps a workload to its memory between two samples, in words.</summary>
    public static string MemoryLimitOf(string name) => name switch
    {
        PortableEnforcer.Kind =>
            "the kernel does not limit their memory, so a leak can fill this host between two samples",
        _ when name.StartsWith("cgroup", StringComparison.Ordinal) => "the kernel limits their memory",
        _ => "the kernel does not limit their memory; the worker kills a leak when memory gets short",
    };

    /// <summary>Each with why it cannot be used; the first that can be is the one that is.</summary>
    public static IReadOnlyList<(string Name, string? Fault)> Probe()
    {
        if (!Os.IsNative) return [(PortableEnforcer.Kind, null)];
        var found = new List<(string, string?)>();
        foreach (var kind in Kinds)
        {
            using var enforcer = CgroupEnforcer.TryCreate(kind, out var fault);
            found.Add((kind.Name, enforcer is null ? fault : null));
        }

        found.Add((ProcEnforcer.Kind, null));
        return found;
    }
}
