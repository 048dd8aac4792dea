using Hyperscale.Det.Jobs;
using Hyperscale.Det.Jobs.Scheduling;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;

namespace Hyperscale.Det.Sim.Search.Small.Cores;

/// <summary>A job whose workflows run one after the other.</summary>
internal sealed class Work
{
    public Work(long number, IReadOnlyList<Stage> stages)
    {
        (Key, Stages) = (new SlotKey(new JobId(0, number), 0, 1), stages);
        var workflows = stages.Select((stage, i) => new WorkflowSpec(
            $"w{i}", WorkflowKind.Exec, stage.Cores, stage.Length, stage.Length, null, null,
            i == 0 ? [] : [i - 1], null, new ExecSpec(["true"]), null)
        {
            Pause = stage.Pause,
        });
        Needs =
            new JobNeeds(WorkflowParts.Spread([.. workflows], [.. stages.Select(stage => stage.Workers)]));
    }

    public SlotKey Key { get; }

    public JobNeeds Needs { get; }

    public IReadOnlyList<Stage> Stages { get; }

    public Stage First => Stages[0];

    /// <summary>The next workflow; null if all have started.</summary>
    public Stage? Next => Stages.FirstOrDefault(stage => stage.Parts.Count == 0);

    public IEnumerable<Part> Parts => Stages.SelectMany(stage => stage.Parts);

    /// <summary>When the workflow is ready, by the true ends of the one before it.</summary>
    public Instant GetReadyAt(Stage stage) => Stages.TakeWhile(one => one != stage).LastOrDefault() switch
    {
        null => Instant.Zero,
        { Parts: [] } => Instant.Never,
        var before => before.Parts.Max(part => part.End) + stage.Pause,
    };

    public override string ToString() => $"job {Key.Job.Op} ({string.Join(", then ", Stages)})";
}

/// <summary>A workflow.</summary>
internal sealed class Stage(int cores, int workers, Duration length, Duration pause)
{
    public int Cores => cores;

    public int Workers => workers;

    public Duration Length => length;

    public Duration Pause => pause;

    public Instant Start { get; private set; } = Instant.Never;

    public IReadOnlyList<Part> Parts { get; private set; } = [];

    public void Begin(Work job, Instant now, IEnumerable<int> on) =>
        (Start, Parts) = (now, [.. on.Select(worker => new Part(job, worker, cores, now + length))]);

    public override string ToString() =>
        $"{(pause > Duration.Zero ? $"after {pause} " : "")}{new CoreNeed(cores, workers)} for {length}";
}

/// <summary>What a workflow runs on one worker.</summary>
internal sealed class Part(Work job, int worker, int cores, Instant plannedEnd)
{
    public Work Job => job;

    public int Worker => worker;

    public int Cores => cores;

    /// <summary>By its job file.</summary>
    public Instant PlannedEnd { get; } = plannedEnd;

    /// <summary>The truth, which the scheduler does not know.</summary>
    public Instant End { get; set; } = plannedEnd;

    public override string ToString() => $"job {Job.Key.Job.Op} on worker {Worker}";
}
