using Hyperscale.Det.Decisions.ResourceGuards;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Shell.Workloads.Resources;

/// <summary>One way to look at process trees and to hold them back; which one, the host's kernel
/// decides.</summary>
public interface IResourceEnforcer : IDisposable
{
    /// <summary>For reports: <c>cgroup-v2</c>, <c>cgroup-v1</c>, <c>proc</c> or <c>portable</c>.</summary>
    string Name { get; }

    /// <summary>Takes a tree whose root has started nothing so far.</summary>
    /// <param name="root">A child of this process, the leader of a session of its own.</param>
    /// <param name="holdsRoot">Whether the root itself is held back, too; else it only looks after what runs
    /// below it.</param>
    /// <param name="memoryLimit">Bytes at which the kernel is to kill it, where it can; null for no
    /// limit.</param>
    IHeldTree Hold(int root, bool holdsRoot, long? memoryLimit = null);

    /// <summary>Looks at everything that all trees are then read from.</summary>
    void Refresh();
}

/// <summary>One process tree, from before its root starts anything until nothing of it is left.</summary>
/// <remarks>Calls may come from any thread. A root that only looks after what runs below it is ours and not
/// the workload's: its memory and descriptors are in no reading, its processor time, which is next to none
/// once it has started, is.</remarks>
public interface IHeldTree : IDisposable
{
    /// <summary>Names the command that the root has started, for an enforcer that cannot find it.</summary>
    void Add(int command)
    {
    }

    /// <summary>What the tree uses, as of the last refresh; null when it could not be read.</summary>
    TreeReading? Read(Instant at);

    /// <summary>Its size, read as quickly as possible; zero if the enforcer cannot tell.</summary>
    TreeSize ReadSize() => default;

    /// <summary>Its size if the kernel has killed in it because the memory around it ran out; else
    /// null.</summary>
    TreeSize? ReadEviction() => null;

    /// <summary>Holds the tree back; null lets it run freely.</summary>
    void Throttle(ThrottleOrder? order);

    /// <summary>Sends SIGKILL to everything of the tree but its root; how many processes there were, 0 once
    /// nothing is left.</summary>
    int Kill();

    /// <summary>As <see cref="Kill"/>, but it may miss what has started since the last refresh.</summary>
    void KillQuickly() => Kill();

    /// <summary>What is known of the tree once <see cref="Kill"/> found nobody and its root, which has ended,
    /// was not waited for; null when it could not be read.</summary>
    TreeEnd? ReadEnd();
}
