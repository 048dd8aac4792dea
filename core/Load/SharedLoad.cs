using Hyperscale.Det.Jobs.Scenarios;
using Hyperscale.Det.Jobs.Scenarios.Formulas;
using Hyperscale.Det.Jobs.Scenarios.Iterations;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Load.Meters;
using Hyperscale.Det.Results;

namespace Hyperscale.Det.Load;

/// <summary>What all machines of one worker's load share, and the sum of their numbers.</summary>
public sealed class SharedLoad
{
    private readonly IReadOnlyList<DataRows> _tables;

    // With iterations, the machines number their runs together. That leaves no number out, so n iterations
    // use exactly the first n rows of a file.
    private readonly SharedCount? _counted;

    /// <param name="rowsOf">The rows of a data file, each with the columns of the table.</param>
    /// <param name="newCount">Null if one thread runs all machines.</param>
    public SharedLoad(
        LoadConfig config, Func<ProgramTable, IReadOnlyList<TypedValue[]>> rowsOf,
        Func<SharedCount>? newCount = null)
    {
        Invariant.Holds(config.Vus is null != config.RateMillis is null);
        Config = config;
        _tables = [.. Program.Tables.Select(table => new DataRows(table, Program.Seed, rowsOf(table)))];
        Accounts = _tables.Where(table => table.IsPerUser).MinBy(table => table.Count);
        RowOf = (table, iteration) => _tables[table].RowOf(iteration);
        // The warm-up reads no files, so the code that draws a row is compiled here.
        for (var i = 0; i < _tables.Count; i++) _ = RowOf(i, default);
        if (config.Iterations is not { } iterations) return;

        newCount ??= () => new SharedCount();
        _counted = newCount();
        if (!config.IsOnce) Budget = new IterationBudget(iterations, newCount());
    }

    public LoadConfig Config { get; }

    public ScenarioProgram Program => Config.Program;

    /// <summary>Null if only the time ends the load.</summary>
    internal IterationBudget? Budget { get; }

    /// <summary>The row that an iteration draws from a table; null if the file has none left.</summary>
    internal RowSource RowOf { get; }

    /// <summary>How many accounts the load has. Datacenters draw their users' rows in turn.</summary>
    internal long AccountsHere => Config.Place.OfTotal is not null
        ? Accounts?.Count ?? 0
        : new LoopShare(Config.Place.Datacenter, Config.Place.Datacenters).Of(Accounts?.Count ?? 0);

    // The data file of the setup that has the fewest rows; null if the setup names none.
    private DataRows? Accounts { get; }

    /// <summary>Why a load that has ended is a failure; null if it is none.</summary>
    public static string? FaultOf(IReadOnlyList<LoadNumbers> machines) =>
        machines.Any(one => one.HasSetupFailed) && machines.All(one => one.Runs == 0)
            ? "no user of this worker got through its setup; see the errors of its steps"
            : null;

    /// <summary>The numbers of the whole load.</summary>
    public AttemptStats Sum(IReadOnlyList<LoadNumbers> machines)
    {
        var sum = AttemptStats.Sum(machines.Select(one => one.Meter.ToStats()));
        var hasEnded = machines.All(one => one.IsTimeUp is not null);
        // The iterations are counted after that time, so none that began before it is missing. Once all are
        // done, the machine with the last request says how long they took.
        sum = sum with
        {
            Ran = hasEnded && Budget is { IsUsedUp: true }
                ? machines.Max(one => one.Ran)
                : machines.Min(one => one.Ran),
            Runs = Config.IsPlain ? null : machines.Max(one => one.Runs),
            Steps = Config.IsPlain ? [] : sum.Steps,
            Notes = NoteOnAccounts() is { } note ? NoteCount.Merge(sum.Notes, [new(note, 0)]) : sum.Notes,
        };
        var reached = Config.WarmUp + sum.Ran;
        sum = sum with
        {
            Stages = [.. sum.Stages.Select(
                stage => stage with { Ran = Config.Stages.TimeIn(stage.Name, reached) })],
        };
        return Budget?.AddTo(sum, hasEnded ? machines.Any(one => one.IsTimeUp == true) : null) ?? sum;
    }

    /// <summary>The number in its part of the next iteration of any machine; null unless they count together.
    /// </summary>
    internal long? NextCounted() => _counted?.TryRaise(long.MaxValue);

    /// <summary>Says which file has no row left for an iteration, or for a user's setup.</summary>
    internal string NoRowFor(IterationNumber iteration, bool isPerUser) => DataSpec.NoRowLeftIn
        + _tables.FirstOrDefault(rows => rows.IsPerUser == isPerUser && rows.RowOf(iteration) is null)?.File;

    private string? NoteOnAccounts()
    {
        if (Config.RateMillis is null || Program.SetupCount == 0) return null;
        var most = Config.MaxVus ?? RatePlan.AccountsMax;
        var where = Config.Place.OfTotal is null ? " in a datacenter" : "";
        if (Accounts is { } accounts)
            return AccountsHere <= most
                ? null
                : $"only {most} accounts of {accounts.File} take turns{where}; maxVus sets how many";
        return HasOwnSetups(Program.Scenario)
            ? "only as many users log in as the rate needs at once; to have more accounts take turns, take "
                + "them from a data file"
            : null;
    }

    // Whether the setups of users differ by their number or by a variable.
    private static bool HasOwnSetups(ScenarioSpec scenario) => scenario.IsPerUser("vu")
        || scenario.Variables.Any(variable => variable.Source.IsDrawn && scenario.IsPerUser(variable.Name));
}

/// <summary>A copy of what one machine has counted. Another thread can add it up.</summary>
/// <param name="Ran">Since the end of the warm-up.</param>
/// <param name="Runs">How many numbers of iterations of its worker lie up to its last one.</param>
/// <param name="IsTimeUp">Null unless it has ended by itself; then whether its duration was over.</param>
public sealed record LoadNumbers(
    MeterCopy Meter, Duration Ran, long Runs, bool HasSetupFailed, bool? IsTimeUp);
