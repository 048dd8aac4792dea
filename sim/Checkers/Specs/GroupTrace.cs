using Hyperscale.Det.Foundations.Replication;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Sim.Checkers.Specs;

/// <summary>The steps of one ledger group. The model takes each one at once, and the trace ends with the
/// first that it refuses.</summary>
public sealed class GroupTrace
{
    private readonly Dictionary<ulong, ModelEntry> _entries = new() { [LogPosition.Start.Hash] = default };
    private readonly List<VsrStep>? _steps;
    private readonly Action<string> _onRefused;
    private int _commands;

    internal GroupTrace(
        string name, IReadOnlyList<NodeId> replicas, bool keepsSteps, Action<string> onRefused)
    {
        (Name, Replicas, _onRefused) = (name, replicas, onRefused);
        Model = new VsrModel(replicas.Count);
        _steps = keepsSteps ? [] : null;
    }

    public string Name { get; }

    public IReadOnlyList<NodeId> Replicas { get; }

    /// <summary>Empty unless the checker keeps steps.</summary>
    public IReadOnlyList<VsrStep> Steps => _steps ?? [];

    /// <summary>Whether a step was refused, or something happened that the model does not have.</summary>
    public bool HasEnded { get; internal set; }

    internal VsrModel Model { get; }

    /// <summary>The trace as <c>tests/tla/trace.mjs</c> reads it, without repeated messages.</summary>
    public IEnumerable<string> Lines()
    {
        yield return $"group {Name}: {string.Join(' ', Replicas)}";
        var shown = new HashSet<VsrStep>();
        foreach (var step in Steps)
        {
            if (step.Action < VsrAction.Stores) shown.Clear();
            if (shown.Add(step)) yield return step.ToString();
        }
    }

    /// <summary>Gives an entry its name in the model. False if it has one already.</summary>
    internal bool TryName(VsrEntry entry)
    {
        var name = new ModelEntry(entry.View, entry.IsNoop ? 0 : _commands + 1);
        if (!_entries.TryAdd(entry.Hash, name)) return false;
        if (!entry.IsNoop) _commands++;
        return true;
    }

    internal ModelEntry EntryAt(LogPosition position) =>
        _entries.TryGetValue(position.Hash, out var entry) ? entry : ModelEntry.Unknown;

    internal void Take(in VsrStep step)
    {
        if (HasEnded) return;
        _steps?.Add(step);
        if (Model.Take(step) is { } reason) Refuse(step, reason);
    }

    /// <summary>The model commits as early as it can, so no correct replica is ahead of it.</summary>
    internal void Commit(long view)
    {
        var primary = Model[(int)(view % Replicas.Count)];
        if (primary.IsPrimary && primary.Log.HeldByQuorum() is var op && op > primary.Log.Commit)
            Take(new VsrStep(VsrAction.AdvanceCommit, primary.Index, Op: op));
    }

    private void Refuse(VsrStep step, string reason)
    {
        HasEnded = true;
        _onRefused(
            $"{Replicas[step.Replica]} may not take the step {step} in group {Name}: {reason}; "
            + $"in the model it {Model[step.Replica]}");
    }
}
