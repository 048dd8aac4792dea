using Hyperscale.Det.Jobs.Scenarios;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Load;
using Hyperscale.Det.Shell.Load.Generator.Tables;
using Hyperscale.Det.Sim.Cluster.Targets;

namespace Hyperscale.Det.Sim.Cluster.Processes;

/// <summary>The real load machine in a cluster's world, with the order and the files that its worker has.
/// </summary>
internal sealed class MachineLoad : DrivenLoad
{
    private static readonly TargetResponses Uncounted = new([(1000, 1)], [], 0, Duration.Zero, 0);

    private readonly World _world;
    private readonly SimProcess _process;
    private readonly HashSet<string> _uniqueNames;

    public MachineLoad(World world, SimProcess process)
        : base(process.Attempt, process.Workflow, world.Plan.Seed, table => RowsOf(process, table))
    {
        (_world, _process) = (world, process);
        _uniqueNames = [.. UniqueNamesOf(Scenario)];
        Begin();
    }

    /// <summary>The counters, UUIDs and unique rows of the runs that have sent a request.</summary>
    public HashSet<(string Name, string Value)> UniqueValues { get; } = [];

    /// <summary>When each request of the first step left, and from which of this machine's users.</summary>
    public List<(Instant At, int User)> Runs { get; } = [];

    protected override Instant Now => _world.Now;

    protected override WallTime Wall => _process.Host.Clock.WallAt(Now);

    protected override TargetResponses Serve(IRequester user)
    {
        var program = Load.Program;
        var isSetup = user.Step < program.SetupCount;
        if (user.Step == program.SetupCount) Runs.Add((Now, user.User.Number));
        if (!isSetup)
            UniqueValues.UnionWith(program.Named(user.Values).Where(one => _uniqueNames.Contains(one.Name)));
        // The totals of a result have no setups and no warm-up, so the target does not count them either.
        return isSetup || Now < _process.StartedAt + Load.Config.WarmUp
            ? Uncounted
            : TargetTable.Serve(_process, 1, program.Scenario.Steps[user.Step].Request.Timeout, Now);
    }

    // A user keeps the values of its setup in every attempt.
    private static IEnumerable<string> UniqueNamesOf(ScenarioSpec scenario) => scenario.Variables
        .Where(one => one.Source is VariableSource.Counter or VariableSource.Uuid).Select(one => one.Name)
        .Concat(scenario.Data.Where(one => one.Pick == RowPick.Unique).Select(one => $"{one.Name}.id"))
        .Where(name => !scenario.IsPerUser(name));

    private static PackedRows RowsOf(SimProcess process, ProgramTable table)
    {
        var file = process.Workflow.Files.Single(one => one.Name == table.Data.File);
        return DataTable.Read(table, process.Host.Files.ContentOf(file.Id)!).Rows;
    }
}
