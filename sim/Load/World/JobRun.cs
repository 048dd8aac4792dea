using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Protocol.JobCodec;
using Hyperscale.Det.Results;
using Hyperscale.Det.Sim.Load.Jobs;
using Hyperscale.Det.Sim.Load.Log;
using Hyperscale.Det.Sim.Load.Network;

namespace Hyperscale.Det.Sim.Load.World;

/// <summary>Stands for the cluster: starts the generators of a job in their order, and collects how they
/// ended. It tries nothing again.</summary>
internal sealed class JobRun(LoadWorld world, JobSpec submitted)
{
    private static readonly Duration StartDelayMax = Duration.FromMilliseconds(3);

    private readonly Agenda _agenda = world.Internet.Agenda;
    private readonly Rng _rng = Rng.Stream(world.Plan.Seed, "starts");
    private readonly List<GeneratorRun> _generators = [];

    // By datacenter and workflow; null until it begins.
    private readonly GeneratorRun?[][] _slots =
        [.. Enumerable.Range(0, submitted.Datacenters.Count)
            .Select(_ => new GeneratorRun?[submitted.Workflows.Count])];

    private IReadOnlyList<GivenValue> _given = [];
    private GeneratorRun? _before;
    private GeneratorRun? _after;

    // Workflows that run, or will after their pause.
    private int _open;
    private bool _isLoadOver;
    private bool _isCancelled;

    public bool IsOver { get; private set; }

    /// <summary>In the order in which they began.</summary>
    public IReadOnlyList<GeneratorRun> Generators => _generators;

    /// <exception cref="InvalidDataException">The product refuses the job.</exception>
    public static JobSpec Read(LoadJob job) => DefaultLimits.AddTo(JobReading.Read(job, LoadJob.Hosts[0]));

    public void Begin()
    {
        foreach (var cancel in world.Internet.Faults.Of(LoadFaultKind.Cancel))
            world.Threads.At(cancel.From, Cancel);
        foreach (var hold in world.Internet.Faults.Of(LoadFaultKind.HoldRamp))
        {
            world.Threads.At(hold.From, () => _generators.ForEach(one => one.Hold(isOn: true)));
            world.Threads.At(hold.Until, () => _generators.ForEach(one => one.Hold(isOn: false)));
        }

        if (submitted.Before is { } before) _before = Start([before], 0, 0, OnBeforeEnded);
        else BeginLoad();
    }

    public JobStatus Status()
    {
        var hasBegun = _before?.Outcome!.State is null or AttemptState.Completed;
        List<SlotStatus> slots = [.. _slots.Select((slot, number) => hasBegun
            ? new SlotStatus(number, NameOf(number), SlotPhase.Reported, "", OutcomeOf(number), [])
            : new SlotStatus(number, "", SlotPhase.Unassigned, "", null, []))];
        var failed = slots.Find(slot => slot.Outcome?.State == SlotState.Failed);
        var (state, reason) = _isCancelled ? (JobState.Cancelled, "cancelled")
            : !hasBegun ? (JobState.Failed, $"its before steps failed: {_before!.Outcome!.Reason}")
            : failed is not null ? (JobState.Failed, failed.Outcome!.Reason)
            : (JobState.Completed, "every datacenter completed");
        var (began, ended) = (WorldClock.WallAt(WorldClock.Start), WorldClock.WallAt(_agenda.Now));
        return new JobStatus(new JobId(0, 1), submitted, state, reason, 1, began, ended, slots)
        {
            Since = ended,
            MaxMissingLoad = submitted.MaxMissingLoad ?? JobDefaults.MaxMissingLoadMillionths,
            Before = submitted.Before is null ? null : StatusOf(_before),
            After = submitted.After is null ? null : StatusOf(_after),
        };
    }

    private static string NameOf(int datacenter) => $"dc-{(char)('a' + datacenter)}";

    private static BeforeAfterStatus StatusOf(GeneratorRun? steps)
    {
        if (steps?.Outcome is not { } outcome)
            return new BeforeAfterStatus(BeforeAfterState.Skipped, "the before steps did not succeed");
        var isCompleted = outcome.State == AttemptState.Completed;
        return new BeforeAfterStatus(
            isCompleted ? BeforeAfterState.Completed : BeforeAfterState.Failed,
            isCompleted ? "" : outcome.Reason)
        {
            Datacenter = NameOf(0),
            Worker = $"{NameOf(0)}-0",
            Attempts = 1,
            Stats = outcome.Stats,
        };
    }

    private SlotOutcome OutcomeOf(int datacenter)
    {
        List<WorkflowResult> results =
        [
            .. _slots[datacenter].Index().Where(one => one.Item is not null).Select(one => new WorkflowResult(
                one.Index, 1, $"{NameOf(datacenter)}-{one.Item!.Workflow.Part.Index}", one.Item.Outcome!)),
        ];
        var failed = results.Find(result => result.Outcome.State == AttemptState.Failed);
        return _isCancelled ? new(SlotState.Cancelled, "cancelled", results)
            : failed is not null ? new(SlotState.Failed, failed.Outcome.Reason, results)
            : new(SlotState.Completed, "every workflow completed", results);
    }

    private GeneratorRun Start(
        IReadOnlyList<WorkflowSpec> workflows, int index, int datacenter, Action onEnded)
    {
        var workflow =
            SharedValues.WorkflowOf(submitted with { Workflows = workflows, Given = _given }, index);
        var generator = new GeneratorRun(world, workflow, index, datacenter);
        _generators.Add(generator);
        generator.Begin(onEnded);
        return generator;
    }

    private void OnBeforeEnded()
    {
        IsOver = _before!.Outcome!.State != AttemptState.Completed;
        if (IsOver) return;
        _given = GivenValue.Decode(_before.Outcome.Output.Span)
            ?? throw new InvalidDataException("the values of before cannot be read");
        BeginLoad();
    }

    private void BeginLoad()
    {
        for (var datacenter = 0; datacenter < _slots.Length; datacenter++)
            foreach (var (index, workflow) in submitted.Workflows.Index())
                if (workflow.IsFirst) Dispatch(datacenter, index);
    }

    private void Dispatch(int datacenter, int index)
    {
        _open++;
        var pause =
            (submitted.Workflows[index].Pause ?? Duration.Zero) + _rng.Between(Duration.Zero, StartDelayMax);
        world.Threads.At(_agenda.Now + pause, () =>
        {
            if (_isCancelled) End();
            else _slots[datacenter][index] = Start(submitted.Workflows, index, datacenter, End);
        });

        void End() => OnEnded(datacenter, index);
    }

    private void OnEnded(int datacenter, int ended)
    {
        var slot = _slots[datacenter];
        foreach (var (index, workflow) in submitted.Workflows.Index())
        {
            if (workflow.DependsOn.Contains(ended)
                && workflow.DependsOn.All(other => slot[other]?.Outcome?.State == AttemptState.Completed))
                Dispatch(datacenter, index);
        }

        if (--_open > 0) return;
        _isLoadOver = true;
        if (submitted.After is { } after) _after = Start([after], 0, 0, () => IsOver = true);
        else IsOver = true;
    }

    // The after steps run all the same.
    private void Cancel()
    {
        if (_isLoadOver) return;
        _isCancelled = true;
        _generators.ForEach(generator => generator.Stop());
    }
}
