using System.Diagnostics;
using Hyperscale.Det.Foundations.Replication;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Sim.Search.Exhaustive;

/// <summary>The possible events of a group within limits, and the rules that must hold.</summary>
/// <remarks>
/// What was sent may arrive at any time, any number of times, or never. What is left out makes no difference:
/// <list type="bullet">
/// <item>A state when in another one, otherwise equal, all its letters are under way and as many crashes are
/// left: the other one can do all that it can. So a letter that is answered without changing anything is
/// answered at once.</item>
/// <item>A letter of a view that its receiver has left for good, once nobody can learn from the
/// answer.</item>
/// <item>While nothing that a replica has not synced was seen by anybody, all but its sync and its crash: any
/// event of the others can as well come after them, and one of its own after a sync finds the same and more
/// letters.</item>
/// <item>With no crash left, anything before a sync: it only lets letters leave, and own votes count.</item>
/// </list>
/// </remarks>
internal sealed class GroupModel(ExplorationBounds bounds) : IModel<GroupState>
{
    private readonly List<int> _letters = [];
    private readonly HashSet<ulong> _ofClients = [];
    private readonly NodeStates<NodeFacts> _states = new();
    private readonly LetterTable _table = new();

    // By print: the states that no other state covers.
    private readonly Dictionary<ulong, List<GroupState>> _seen = [];

    public int LocalStates => _states.Count;

    /// <summary>How many states have a committed client entry. Without any, nothing was tested.</summary>
    public long Committing { get; private set; }

    /// <summary>The initial state, with empty disks.</summary>
    public bool TryStart(out GroupState start, out string? violation)
    {
        NodeId[] names = [.. Enumerable.Range(0, bounds.Replicas).Select(i => NodeId.Of($"replica-{i}"))];
        var boot = new NodeBoot([], [], default);
        var starts = Enumerable.Range(0, bounds.Replicas)
            .Select(self => _states.Start(() => new ReplicaNode(bounds, _table, names, self, boot))).ToList();
        start = new GroupState(
            [.. starts.Select(one => one.State)],
            LetterSet.Of(starts.SelectMany(one => one.Posted)), [], default);
        violation = starts.Find(one => one.Violation is not null)?.Violation;
        return violation is null;
    }

    public void AddEvents(in GroupState state, List<WorldEvent> events)
    {
        if (state.IsCovered) return;
        for (var i = 0; i < bounds.Replicas; i++)
        {
            var facts = _states[state.Replicas[i]];
            if (facts.Unsynced == 0 || !(facts.IsQuiet || state.Used.Crashes == bounds.CrashesMax)) continue;
            AddDisk(state, i, facts, events);
            return;
        }

        foreach (var letter in state.Letters.Letters())
            events.Add(new WorldEvent(EventKind.Delivered, _table[letter].To, letter));

        for (var i = 0; i < bounds.Replicas; i++) AddOwn(state, i, events);
    }

    public bool TryStep(in GroupState state, WorldEvent next, out GroupState after, out string? violation)
    {
        after = state;
        var before = state.Replicas[next.Replica];
        var outcome = _states.After(before, next);
        violation = outcome.Violation;
        if (violation is not null) return false;
        // The answer was already added with the letter. Waiting messages can be asked for again later.
        if (_states[outcome.State].Core == _states[before].Core) return false;
        if (_states[outcome.State].View > bounds.ViewMax) return false;

        var replicas = (int[])state.Replicas.Clone();
        replicas[next.Replica] = outcome.State;
        foreach (var entry in outcome.Applied)
            if (!entry.IsNoop) _ofClients.Add(entry.Hash);
        var committed = state.Committed;
        violation = CommitRules.Add(ref committed, outcome.Applied);
        if (violation is not null) return false;
        var letters = LettersAfter(state.Letters, replicas, outcome.Posted);
        after = new GroupState(replicas, letters, committed, UsedAfter(state.Used, next));
        violation = CommitRules.Lost(committed, Array.ConvertAll(replicas, replica => _states[replica].Disk));
        return violation is null;
    }

    public bool TryAdd(in GroupState state)
    {
        var print = state.Print();
        if (!_seen.TryGetValue(print, out var alike)) _seen.Add(print, alike = []);
        foreach (var other in alike)
            if (other.Covers(state)) return false;
        foreach (var other in alike) other.IsCovered = state.Covers(other);
        alike.RemoveAll(other => other.IsCovered);
        alike.Add(state);
        if (state.Committed.Any(_ofClients.Contains)) Committing++;
        return true;
    }

    public string Describe(WorldEvent next) => next.Kind switch
    {
        EventKind.Delivered => $"arrives: {_table[next.Argument]}",
        EventKind.Synced => $"{next.Replica} syncs",
        EventKind.Crashed => $"{next.Replica} crashes; {next.Argument} unsynced records are on disk",
        EventKind.Proposed => $"{next.Replica} is given entry {next.Argument + 1}",
        EventKind.Suspected => $"{next.Replica} takes the primary for dead",
        EventKind.Ticked => $"the deadlines of {next.Replica} pass",
        _ => throw new UnreachableException($"unhandled {next}"),
    };

    private void AddDisk(GroupState state, int i, NodeFacts facts, List<WorldEvent> events)
    {
        if (facts.Unsynced > 0) events.Add(new WorldEvent(EventKind.Synced, i));
        if (state.Used.Crashes == bounds.CrashesMax) return;
        for (var kept = 0; kept <= facts.Unsynced; kept++)
            events.Add(new WorldEvent(EventKind.Crashed, i, kept));
    }

    private void AddOwn(GroupState state, int i, List<WorldEvent> events)
    {
        var facts = _states[state.Replicas[i]];
        AddDisk(state, i, facts, events);
        if (facts.IsPrimary && state.Used.Entries < bounds.EntriesMax)
            events.Add(new WorldEvent(EventKind.Proposed, i, state.Used.Entries));
        if (!facts.IsSuspecting && facts.View < bounds.ViewMax && bounds.PrimaryOf(facts.View) != i)
            events.Add(new WorldEvent(EventKind.Suspected, i));
        if (facts.HasDeadline && state.Used.Ticks < bounds.TicksMax)
            events.Add(new WorldEvent(EventKind.Ticked, i));
    }

    private LetterSet LettersAfter(LetterSet before, int[] replicas, int[] posted)
    {
        _letters.Clear();
        foreach (var letter in before.Letters())
            if (!IsDead(letter, replicas)) _letters.Add(letter);
        foreach (var letter in posted) Post(letter, replicas);
        for (var i = 0; i < _letters.Count; i++)
        {
            var to = _table[_letters[i]].To;
            var answer = _states.After(replicas[to], new WorldEvent(EventKind.Delivered, to, _letters[i]));
            if (answer.State < 0 || _states[answer.State].Core != _states[replicas[to]].Core) continue;
            foreach (var letter in answer.Posted) Post(letter, replicas);
        }

        return LetterSet.Of(_letters);
    }

    private void Post(int letter, int[] replicas)
    {
        if (!_letters.Contains(letter) && !IsDead(letter, replicas)) _letters.Add(letter);
    }

    /// <summary>Whether the receiver has left the letter's view for good, and nobody would learn from the
    /// answer.</summary>
    private bool IsDead(int number, int[] replicas)
    {
        var letter = _table[number];
        var to = _states[replicas[letter.To]];
        if (letter.Message is VsrMessage.NewerView newer)
        {
            return newer.View < to.DiskView
                || (newer.View == to.DiskView && letter.From != bounds.PrimaryOf(newer.View));
        }

        return letter.Message.View < to.DiskView
            && _states[replicas[letter.From]].DiskView == bounds.ViewMax
            && bounds.PrimaryOf(bounds.ViewMax) != letter.To;
    }

    private static Used UsedAfter(Used used, WorldEvent next) => next.Kind switch
    {
        EventKind.Crashed => used with { Crashes = (ushort)(used.Crashes + 1) },
        EventKind.Proposed => used with { Entries = (ushort)(used.Entries + 1) },
        EventKind.Ticked => used with { Ticks = (ushort)(used.Ticks + 1) },
        _ => used,
    };
}
