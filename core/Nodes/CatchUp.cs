using Hyperscale.Det.Foundations.Replication;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Nodes;

/// <summary>The files that a gate's entries name, and that it lacks.</summary>
/// <param name="OfEndedJobs">Without those that no gate has.</param>
/// <param name="AllOfEndedJobs">How many of these it should have.</param>
/// <param name="CanFetch">Whether a gate that answers may have one of them.</param>
internal readonly record struct MissingFiles(
    int OfEndedJobs, int AllOfEndedJobs, int OfOpenJobs, bool CanFetch);

/// <summary>What a gate or manager lacks of the data that it should have.</summary>
[Fingerprinted]
internal sealed partial class CatchUp(LedgerReplicas replicas)
{
    /// <summary>A new file, or the log of a new view, is on its way for a moment.</summary>
    private static readonly Duration Grace = Duration.FromSeconds(2);

    private static readonly Duration LookEvery = Duration.FromMilliseconds(250);

    private Instant _lookAt;
    private Instant? _wholeAt;
    private bool _hasCaughtUp;
    private int _groups;
    private MissingFiles _files;

    /// <summary>What it still copies after its start. Null once the others have nothing more for it.
    /// </summary>
    public string? FirstCopy => _hasCaughtUp ? null : Lack;

    private bool IsWhole => _groups + _files.OfEndedJobs + _files.OfOpenJobs == 0;

    private string? Lack => IsWhole ? null : $"it lacks {string.Join(", and ", ListLacks())}";

    /// <summary>In words; null if it has all.</summary>
    public string? FindLack(Instant now) => now - _wholeAt < Grace ? null : Lack;

    /// <param name="isInQuorum">Until then, it cannot know what it lacks.</param>
    public void Look(IReplicatedState state, bool isInQuorum, Instant now)
    {
        if (_hasCaughtUp && now < _lookAt) return;
        _lookAt = now + LookEvery;
        _groups = replicas.Groups.Count(replica => replica.IsDiskLost
            || (replica.Status == VsrStatus.CatchingUp && replicas.Answers(replica.Primary, now)));
        _files = state.CountMissingFiles(now);
        if (!isInQuorum) return;
        // While the others are silent for a moment, it only seems that nobody has the missing files.
        var isRestOutOfReach = !_files.CanFetch && replicas.IsInQuorum(now);
        _hasCaughtUp |= _groups == 0 && (IsWhole || isRestOutOfReach);
        if (IsWhole) _wholeAt = now;
    }

    private IEnumerable<string> ListLacks()
    {
        if (_groups > 0)
            yield return replicas.Groups.Count == 1
                ? "its ledger"
                : $"{_groups} of {replicas.Groups.Count} ledger groups";
        if (_files.OfEndedJobs > 0)
            yield return $"{_files.OfEndedJobs} of {_files.AllOfEndedJobs} files of ended jobs";
        if (_files.OfOpenJobs > 0)
            yield return $"{_files.OfOpenJobs} {(_files.OfOpenJobs == 1 ? "file" : "files")} of open jobs";
    }
}
