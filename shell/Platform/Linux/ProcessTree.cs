using System.Collections.Frozen;
using System.Runtime.Versioning;

namespace Hyperscale.Det.Shell.Platform.Linux;

/// <summary>Signals what belongs to a process: its descendants and the members of its session.</summary>
[SupportedOSPlatform("linux")]
internal static class ProcessTree
{
    /// <summary>Looks for somebody who still runs before those that were stopped are killed. Each takes a
    /// step of a storm that starts processes faster than they are found; the next round goes on.</summary>
    private const int LooksMax = 50;

    // One step of a chase reads so few processes that it fits into one time slice of the scheduler.
    private const int ChasedMax = 16;
    private const int ChaseStepsMax = 100;

    /// <summary>Signals all that live under a root once; how many there were.</summary>
    /// <exception cref="IOException">Processes cannot be listed.</exception>
    public static int Signal(int root, int signal)
    {
        var members = ProcessScan.All().Tree(root, [])
            .FindAll(member => !member.IsZombie && member.Id != root);
        foreach (var member in members) ProcessScan.Signal(member, signal);
        return members.Count;
    }

    /// <summary>Ends all that live under a root; how many there were. Nobody is left only when it says
    /// 0.</summary>
    public static int Kill(int root) => Kill(root, all => all.Tree(root, []), reap: _ => { });

    /// <summary>As <see cref="Kill(int)"/>; what ended of it and was adopted by this process is reaped, which
    /// nobody else may wait for.</summary>
    public static int KillAndReap(int root) => KillAndReap(root, all => all.Tree(root, []));

    /// <inheritdoc cref="KillAndReap(int)"/>
    /// <param name="root">It is neither killed nor reaped.</param>
    /// <param name="find">Picks the members of the tree.</param>
    public static int KillAndReap(int root, Func<ProcessSnapshot, List<ProcessStat>> find) =>
        Kill(root, find, members => Reap(root, members));

    /// <summary>Reaps the members that have ended and that this process adopted. Whoever waits for the root
    /// reaps that.</summary>
    public static void Reap(int root, List<ProcessStat> members)
    {
        foreach (var member in members)
            if (member.IsZombie && member.Id != root) ProcessScan.ReapAdopted(member);
    }

    /// <summary>Ends all that is found but the root; how many there were, at least 1 while they cannot be
    /// looked at.</summary>
    /// <remarks>All are stopped first, until nobody is found running: what is stopped starts nobody else, and
    /// leaves no orphan behind. What has just ended may have started another one that is not found yet, so
    /// as long as this process has somebody new to wait for, there may be more.</remarks>
    private static int Kill(
        int root, Func<ProcessSnapshot, List<ProcessStat>> find, Action<List<ProcessStat>> reap)
    {
        var stopped = new Dictionary<int, ProcessStat>();
        var seen = new HashSet<int> { root };
        // Reading every process of a large machine takes longer than a step of a storm lives.
        Dictionary<int, ProcessStat>? others = null;
        try
        {
            for (var look = 0; look < LooksMax; look++)
            {
                // Only the first look can tell that nobody is left.
                var all = look == 0 ? ProcessScan.AllWithZombies() : ProcessScan.All(known: others);
                var members = find(all).FindAll(member => member.Id != root);
                if (members.Count == 0 && look == 0) return all.IsPartial ? 1 : 0;
                var seenBefore = seen.Count;
                seen.UnionWith(members.Select(member => member.Id));
                var isSettled = Stop(members, stopped) == 0 && seen.Count == seenBefore;
                if (!isSettled) Chase(root, all, find, stopped);
                reap(members);
                if (isSettled) break;
                others ??= all.Entries.ExceptBy(seen, entry => entry.Id).ToDictionary(entry => entry.Id);
            }
        }
        // There are no descriptors left to look with: those that were seen are ended, the rest by and by.
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
        }

        foreach (var member in stopped.Values) ProcessScan.Signal(member, NativeProcess.SignalKill);
        return Math.Max(1, stopped.Count);
    }

    /// <summary>Stops the members that started after a look, until no new one appears.</summary>
    /// <remarks>On a busy machine, a whole look finds only the zombies of a storm. While it reads and reaps
    /// them, the storm makes as many new ones. So this reads only the newest processes.</remarks>
    private static void Chase(
        int root,
        ProcessSnapshot all,
        Func<ProcessSnapshot, List<ProcessStat>> find,
        Dictionary<int, ProcessStat> stopped)
    {
        var listed = all.Entries.Select(entry => entry.Id).ToHashSet();
        var living = all.Entries.Where(entry => !entry.IsZombie || entry.Id == root).ToList();
        for (var step = 0; step < ChaseStepsMax; step++)
        {
            var newest = new List<ProcessStat>(ChasedMax);
            foreach (var id in ProcessScan.Ids().FindAll(listed.Add).TakeLast(ChasedMax))
                if (ProcessScan.Read(id, out var entry) == ProcessLook.Found) newest.Add(entry);
            var part = new ProcessSnapshot([.. living, .. newest], FrozenSet<int>.Empty, isPartial: true);
            var members = find(part).FindAll(newest.Contains);
            if (members.Count == 0) return;
            Stop(members, stopped);
        }
    }

    /// <summary>How many of them were running.</summary>
    private static int Stop(List<ProcessStat> members, Dictionary<int, ProcessStat> stopped)
    {
        foreach (var member in members)
            if (!member.IsZombie) stopped[member.Id] = member;
        var running = members.FindAll(member => !member.IsZombie && !member.IsStopped);
        foreach (var member in running) ProcessScan.Signal(member, NativeProcess.SignalStop);
        return running.Count;
    }
}
