namespace Hyperscale.Det.Sim.Checkers.Specs;

/// <summary>A replica's variables in the model.</summary>
internal sealed class ModelReplica(int index, ViewLog first)
{
    public int Index { get; } = index;

    public long View { get; set; }

    /// <summary>The log of its last normal view. The replica has <see cref="Length"/> entries of
    /// it.</summary>
    public ViewLog Log { get; set; } = first;

    public int Length { get; set; }

    public int Written
    {
        get => Log.Written[Index];
        set => Log.Written[Index] = value;
    }

    public bool IsLost { get; set; }

    public bool IsNormal => !IsLost && Log.View == View;

    public bool IsPrimary => IsNormal && Owns(View);

    public bool Owns(long view) => view % Log.Written.Length == Index;

    public bool Has(in VsrStep step) => step.Op <= Length && Log.Has(step);

    /// <summary>Becomes normal in the log's view, with this many entries on disk.</summary>
    public void Install(ViewLog log, int length)
    {
        (Log, View, Length, IsLost) = (log, log.View, length, false);
        Written = length;
    }

    public override string ToString() => IsLost
        ? $"has lost a disk with {Length} entries of view {Log.View}"
        : $"is in view {View} with {Length} entries of view {Log.View}, {Written} of them on disk";
}
