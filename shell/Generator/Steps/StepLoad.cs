using Hyperscale.Det.Loads;
using Hyperscale.Det.Scenarios;
using Hyperscale.Det.Shell.Generator.Loop;
using Hyperscale.Det.Shell.Generator.Queries;

namespace Hyperscale.Det.Shell.Generator.Steps;

/// <summary>What all users of a scenario share.</summary>
internal sealed class StepLoad
{
    private readonly DataRows[] _tables;
    private readonly WorkloadFiles _files;
    private readonly RunPlace _place;
    private readonly long _firstRun;
    private readonly List<StepShare> _shares = [];
    private long _counted;
    private volatile bool _hasSetupFailed;

    /// <exception cref="InvalidDataException">A file cannot be used; the message says why.</exception>
    public StepLoad(ScenarioProgram program, RunPlace place, WorkloadFiles files, long firstRun)
    {
        (Program, _place, _files, _firstRun) = (program, place, files, firstRun);
        var seed = program.Seed;
        _tables = [.. Program.Tables.Select(table =>
            new DataRows(table, seed, DataTable.Read(table.Data.File, files.Read(table.Data.File)).RowsFor(table)))];
        // The warm-up reads no files, so the code that draws a row is compiled here.
        for (var i = 0; i < _tables.Length; i++) _ = RowOf(i, default);
    }

    public ScenarioProgram Program { get; }

    /// <summary>Whether its loops number their runs together. That leaves no number out, so n iterations use
    /// exactly the first n rows of a file.</summary>
    public bool IsCounted { get; init; }

    /// <summary>How many numbers of runs it has used, with those that slower loops have left out.</summary>
    public long Runs => IsCounted ? Volatile.Read(ref _counted) : _shares.Max(share => share.RunsOfAllLoops);

    /// <summary>Why a load that has ended is a failure; null if it is none.</summary>
    public string? Fault => _hasSetupFailed && Runs == 0
        ? "no user of this worker got through its setup; 'hyperscale try' shows each step"
        : null;

    /// <summary>The data file of the setup that has the fewest rows; null if the setup names none.</summary>
    public DataRows? Accounts => _tables.Where(table => table.IsPerUser).MinBy(table => table.Count);

    /// <summary>Whether the setups of users differ by their number or by a variable.</summary>
    public bool HasOwnSetups => Program.Scenario.IsPerUser("vu") || Program.Scenario.Variables.Any(variable =>
        variable.Source is VariableSource.Counter or VariableSource.Uuid or VariableSource.Random
            or VariableSource.OneOf
        && Program.Scenario.IsPerUser(variable.Name));

    public void OnSetupFailed() => _hasSetupFailed = true;

    /// <summary>The number in its part of the next run of any loop.</summary>
    public long NextCounted() => Interlocked.Increment(ref _counted) - 1;

    /// <summary>Before the load begins.</summary>
    public StepShare ShareOf(int loop, int loops)
    {
        _shares.Add(new StepShare(this, _place, _place.ShareOf(loop, loops), _firstRun));
        return _shares[^1];
    }

    public IReadOnlyList<StepRequest> PrepareRequests()
    {
        var hasPauses = Program.Scenario.Steps.Any(step => step.IsSetup || step.Think is not null);
        return [.. Program.Steps.Select(step => new StepRequest(step, _files.Read, hasPauses))];
    }

    /// <summary>The row that a run draws; null if the file has none left.</summary>
    public IReadOnlyList<string>? RowOf(int table, RunNumber run) => _tables[table].RowOf(run);

    /// <summary>The file that has no row left for a run, or for a user's setup.</summary>
    public string? UsedUp(RunNumber run, bool isPerUser) =>
        _tables.FirstOrDefault(table => table.IsPerUser == isPerUser && table.RowOf(run) is null)?.File;
}

/// <summary>What the users of one loop share.</summary>
internal sealed class StepShare(StepLoad load, RunPlace place, LoopShare share, long firstRun)
{
    private long _runs;

    public StepLoad Load => load;

    /// <summary>How many numbers of its part lie up to this loop's last one; from any thread.</summary>
    public long RunsOfAllLoops =>
        Volatile.Read(ref _runs) is > 0 and var runs ? (share.NumberOf(runs - 1) / place.Parts) + 1 : 0;

    public IReadOnlyList<StepRequest> Requests { get; } = load.PrepareRequests();

    public AnswerParts Parts { get; } = new AnswerParts(AnswerQueries.ReadyFor(load.Program.Scenario.Steps))
        .ReadyFor(load.Program.Scenario.Steps);

    public Http2Options? Http2 { get; } = Http2Options.Of(load.Program.Scenario);

    /// <summary>Whether a step takes messages of a WebSocket that came before it.</summary>
    public bool KeepsMessages { get; } = load.Program.Steps.Any(step =>
        step.Step.WebSocket is { Sends.Count: 0, Awaits: not null });

    /// <summary>The number of the next run of a user, unique in the job.</summary>
    /// <param name="user">Its number in the loop.</param>
    public RunNumber Next(int user, long runOfUser)
    {
        var run = load.IsCounted ? (load.NextCounted() * place.Parts) + place.Part : share.NumberOf(_runs++);
        return new RunNumber(UserOf(user), runOfUser, place.NumberOf((firstRun * place.Parts) + run));
    }

    /// <summary>The number in the job of a user of the loop.</summary>
    public long UserOf(int user) => place.NumberOf(share.NumberOf(user));
}
