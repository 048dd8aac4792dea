using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Scenarios;

/// <summary>A variable of a job: <c>${Name}</c> in its steps.</summary>
public sealed record VariableSpec(string Name, VariableSource Source);

/// <summary>Where a variable has its value from.</summary>
public abstract record VariableSource
{
    private VariableSource() { }

    /// <summary>Whether chance or the number of a run decides its value.</summary>
    public bool IsDrawn => this is Uuid or Counter or Random or OneOf;

    /// <summary>The value, if it is the same in every run.</summary>
    public string? Fixed => this switch
    {
        Constant constant => constant.Value,
        Secret secret => secret.Value,
        _ => null,
    };

    public sealed record Constant(string Value) : VariableSource;

    /// <summary>A text that only the target may see.</summary>
    /// <param name="Value">Null once it is erased.</param>
    public sealed record Secret(string? Value) : VariableSource
    {
        // A record prints its fields, and messages are printed in logs and traces.
        public override string ToString() => nameof(Secret);
    }

    /// <summary>A value that the job's <c>before</c> steps extract. It travels apart from the scenario, and
    /// a <see cref="Secret"/> takes this place when the load begins.</summary>
    public sealed record Given : VariableSource;

    /// <summary>The time at which a run begins, moved by <paramref name="Shift"/>.</summary>
    public sealed record Time(TimeFormat Format, Duration Shift) : VariableSource
    {
        public string At(WallTime now) => Format.Of(now + Shift);
    }

    /// <summary>A whole number, both ends included.</summary>
    public sealed record Random(long From, long To) : VariableSource;

    public sealed record OneOf(IReadOnlyList<string> Values) : VariableSource;

    /// <summary>Counts up; no two runs of a job have the same number.</summary>
    public sealed record Counter(long First) : VariableSource;

    public sealed record Uuid : VariableSource;
}

/// <summary>A file with a row for each run: <c>${Name.column}</c>.</summary>
public sealed record DataSpec(string Name, string File, RowPick Pick)
{
    /// <summary>Begins the reason why a load has ended early; the file's name follows.</summary>
    public const string NoRowLeftIn = "not sent: no row left in ";
}

public enum RowPick : byte
{
    /// <summary>One row after another, from the first again after the last.</summary>
    InOrder,
    Random,

    /// <summary>Each row once, over all workers of all datacenters.</summary>
    Unique,
}
