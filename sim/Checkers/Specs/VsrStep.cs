namespace Hyperscale.Det.Sim.Checkers.Specs;

/// <summary>The actions of <c>tla/PerJobVsrTrace.tla</c>. Those from <see cref="Stores"/> on change
/// nothing: they compare what a replica shows with the model.</summary>
public enum VsrAction : byte
{
    ClientOp,
    Sync,
    RecvPrepare,
    AdvanceCommit,
    LeaveView,
    StartView,
    RecvStartView,
    RestartsPrimary,
    Restarts,
    Forgets,
    Relearns,
    Stores,
    Applies,
    SendsLog,
    SendsAck,
    SendsVote,
}

/// <summary>An entry as the model knows it.</summary>
/// <param name="Command">Counts the group's commands from 1; 0 in the first entry of a view.</param>
public readonly record struct ModelEntry(long View, int Command)
{
    /// <summary>An entry that no primary made.</summary>
    public static readonly ModelEntry Unknown = new(-1, -1);
}

/// <summary>A step of a trace. Values that its action does not need are 0.</summary>
/// <param name="Entry">The entry at <paramref name="Op"/>.</param>
public readonly record struct VsrStep(
    VsrAction Action,
    int Replica,
    long View = 0,
    int Op = 0,
    ModelEntry Entry = default,
    long LastNormalView = 0)
{
    /// <summary>The step as a tuple of TLA+.</summary>
    public override string ToString() =>
        $"<<\"{Action}\", {Replica}, {View}, {Op}, <<{Entry.View}, {Entry.Command}>>, {LastNormalView}>>";
}
