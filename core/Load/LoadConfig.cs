using Hyperscale.Det.Jobs;
using Hyperscale.Det.Jobs.Scenarios;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results.Waits;

namespace Hyperscale.Det.Load;

/// <summary>The load that one worker makes for a workflow. It has either <see cref="Vus"/> or
/// <see cref="RateMillis"/>.</summary>
public sealed record LoadConfig(ScenarioProgram Program, Duration Duration)
{
    // What one loop sends without a queue of its own.
    private const long RateMillisOfOneLoop = 20_000_000;
    private const int UsersOfOneLoop = 16;

    // So a load can borrow idle processors.
    private const int LoopsOfOneCoreMax = 8;

    // Long scripts fill a core much sooner. Below this, further loops would only add users and connections.
    private const long RateMillisOfOneCore = 500_000;

    /// <summary>Whether the job has a request and no steps. Its scenario then has one step without a name,
    /// and its result has no steps.</summary>
    public bool IsPlain { get; init; }

    /// <summary>Users in the datacenter, or in all that share a total.</summary>
    public int? Vus { get; init; }

    /// <summary>Over this time the users start.</summary>
    public Duration Ramp { get; init; }

    /// <summary>Runs that begin there in 1000 seconds.</summary>
    public long? RateMillis { get; init; }

    /// <summary>How the users or the rate change; null for a steady load.</summary>
    public LoadCurve? Curve { get; init; }

    public NamedStages Stages { get; private init; } = NamedStages.None;

    /// <summary>Most users at once with a rate.</summary>
    public int? MaxVus { get; init; }

    /// <summary>The least time from the beginning of a user's run to that of its next one.</summary>
    public Duration? Pace { get; init; }

    /// <summary>For how long iterations may go on after the duration.</summary>
    public Duration GracefulStop { get; init; }

    /// <summary>What begins so early does not count.</summary>
    public Duration WarmUp { get; init; }

    /// <summary>After how many runs this worker's load ends; null if only time ends it.</summary>
    public long? Iterations { get; init; }

    public LoadPlace Place { get; init; } = LoadPlace.Only;

    /// <summary>How many numbers of runs earlier attempts have used or skipped.</summary>
    public long FirstRun { get; init; }

    /// <summary>Whether one user makes one run, and every request is shown.</summary>
    public bool IsOnce { get; init; }

    /// <summary>Whether the first failures of each step and kind are shown.</summary>
    public bool KeepsFailures { get; init; }

    /// <inheritdoc cref="LoadSpans.FindUserTimes"/>
    internal IReadOnlyList<LoadSpan> UserTimes { get; private init; } = [];

    /// <inheritdoc cref="LoadSpans.FindConstantRates"/>
    internal IReadOnlyList<LoadSpan> ConstantRates { get; private init; } = [];

    /// <summary>Whether iterations are due at set times. That is so for users with a pace, too.</summary>
    public bool HasRate => Vus is null || Pace is not null;

    /// <summary>What the workflow has reserved on its worker.</summary>
    public int Cores { get; private init; } = 1;

    /// <summary>How many loops share the load. Each has its own users and connections, so only the job
    /// decides this, and never the machine.</summary>
    public int CountLoops()
    {
        var streams = Program.Scenario.Streams;
        var users = Here(Vus ?? MaxVus ?? int.MaxValue) / Place.Parts;
        var loops = users / Math.Max(UsersOfOneLoop, streams);
        if (RateMillis is { } all)
        {
            var rate = Here(all) / Place.Parts;
            var ofCores = Math.Min(Cores, Math.Min(loops, rate / RateMillisOfOneCore));
            loops = Math.Max(ofCores, Math.Min(users, rate / RateMillisOfOneLoop));
        }
        // Users of two loops cannot share a connection.
        else if (streams > 1) loops = Math.Min(loops, Cores);

        return (int)Math.Clamp(loops, 1, Cores * LoopsOfOneCoreMax);
    }

    private long Here(long level) => Place.OfTotal?.Of(level) ?? level;

    /// <summary>When the oldest connection that a request may use was opened.</summary>
    internal Instant ConnectedSince(Instant runBegan, Instant now) => new(Math.Max(
        Program.Scenario.ConnectionPerRun ? runBegan.Nanoseconds : 0,
        now.Nanoseconds - Program.Scenario.MaxConnectionAge?.Nanoseconds ?? 0));

    /// <summary>The share of a workflow at a place, which need not be the workflow's own part.</summary>
    public static LoadConfig Of(WorkflowSpec workflow, ScenarioProgram program, LoadPlace place) =>
        new(program, workflow.Duration)
        {
            IsPlain = workflow.Scenario is null,
            Cores = workflow.Cores,
            Vus = workflow.Vus,
            Ramp = workflow.Ramp ?? Duration.Zero,
            RateMillis = workflow.Rate?.Thousandths,
            Curve = workflow.Stages.Count == 0 ? null : new LoadCurve(workflow.Stages),
            Stages = NamedStages.Of(workflow),
            MaxVus = workflow.MaxVus,
            Pace = workflow.Pace,
            GracefulStop = workflow.GracefulStop ?? Duration.Zero,
            WarmUp = workflow.WarmUp ?? Duration.Zero,
            Iterations = workflow.Iterations is { } runs
                ? new LoopShare(place.Part, place.Parts) { Within = place.OfTotal }.Of(runs)
                : null,
            Place = place,
            FirstRun = workflow.FirstRun,
            IsOnce = workflow.IsOnce,
            KeepsFailures = workflow.KeepsFailures,
            UserTimes = LoadSpans.FindUserTimes(workflow),
            ConstantRates = LoadSpans.FindConstantRates(workflow),
        };
}
