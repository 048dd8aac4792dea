using Hyperscale.Det.Foundations.Durability;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes.Layouts;
using Hyperscale.Det.Nodes.Repairs;
using Hyperscale.Det.Sim.Engine;

namespace Hyperscale.Det.Sim.Cluster.Disk;

/// <summary>Runs a repair through strikes, and repeats it until it is done. It must be done wholly or not at
/// all.</summary>
/// <remarks>It judges by what a node would find at its start. Its caller checks that the new contents
/// are the right ones.</remarks>
/// <param name="createPlan">Each run of a command makes its own plan.</param>
public sealed class StruckRepair(SimDisks disks, Func<IRepairPlan> createPlan)
{
    public const string Rule = "repair-is-whole";

    private readonly IReadOnlyList<string> _places = createPlan().Places;
    private readonly SortedMap<string, string> _before = [];

    // What could start as new after a strike.
    private readonly List<(string Place, string Contents)> _startedEarly = [];

    // Whether an earlier run has left a mark or new contents, which a later one may finish.
    private bool _isCommitted;

    /// <summary>Returns the plan of the run that was done.</summary>
    public IRepairPlan Run(IEnumerable<Strike> strikes)
    {
        foreach (var place in _places) _before[place] = Describe(place) ?? "";
        foreach (var strike in strikes)
            if (TryRun(strike) is { } done) return done;
        return TryRun(strike: null) ?? throw Fail($"the command cannot be repeated: {disks.Fault}");
    }

    private static CheckFailedException Fail(string message) => new(Rule, message);

    private IRepairPlan? TryRun(Strike? strike)
    {
        var plan = createPlan();
        var verdict = disks.Run(plan, strike);
        if (verdict == RepairVerdict.Done)
        {
            if (disks.HasFailed) throw Fail($"{plan.Command} reports success after {strike}");
            CheckDone(plan);
            return plan;
        }

        NoteStartable();
        var isTakenBack = verdict == RepairVerdict.Failed
            && disks.Fault?.Contains("has not finished", StringComparison.Ordinal) == false;
        var changed = _places.FirstOrDefault(place => Describe(place) != _before[place]);
        if (isTakenBack && !_isCommitted && changed is not null)
            throw Fail($"{plan.Command} has failed after {strike}, and has changed {changed}");
        _isCommitted |= changed is not null;
        if (!IsCompleteBackup(plan)) return null;

        // A backup never replaces a whole one. But only a run that is done promises that it stays whole.
        disks.FailPower();
        return IsCompleteBackup(plan) ? plan : null;
    }

    private bool IsCompleteBackup(IRepairPlan plan) =>
        plan is BackupPlan && NodeCopy.CheckBackup(disks.Read(_places[0]), out _) is not null;

    private void CheckDone(IRepairPlan plan)
    {
        var promised = _places.Select(Describe).ToList();
        disks.FailPower();
        foreach (var (place, contents) in _places.Zip(promised))
        {
            if (contents is null) throw Fail($"{plan.Command} is done, but {place} is refused");
            if (Describe(place) != contents) throw Fail($"{plan.Command} is done, but {place} is not safe");
        }

        foreach (var (place, contents) in _startedEarly)
            if (Describe(place) != contents) throw Fail($"{place} could start with half of a {plan.Command}");
    }

    /// <summary>Once a node could start with new contents, every node that could start must have its last
    /// ones.</summary>
    private void NoteStartable()
    {
        if (_places.All(place => Describe(place) is not { } now || now == _before[place])) return;
        foreach (var place in _places)
            if (Describe(place) is { } contents) _startedEarly.Add((place, contents));
    }

    /// <summary>What a node would start with; null if it would wait for the command.</summary>
    private string? Describe(string place)
    {
        var directory = disks.Read(place);
        if (RepairMark.FindFault(directory.Files) is not null) return null;

        var opened = DiskCopy.Open(directory.Files, out var fault);
        var hash = default(Fingerprint);
        foreach (var record in opened?.Log.Records ?? []) hash.Add(record.Payload.Length);
        var state = $"{opened?.Owner}, {opened?.Log.LastLsn} records {hash.Value}, {fault?.Message}";
        var layout = LayoutFile.In(directory.Files)?.Layout.Digest(default);
        var isLost = opened?.Log.NewLife is not null;
        return $"{state}, lost: {isLost}, {layout}, {directory.IntactFiles.Count} files";
    }
}
