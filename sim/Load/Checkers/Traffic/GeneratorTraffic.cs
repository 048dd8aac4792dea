using Hyperscale.Det.Jobs;
using Hyperscale.Det.Jobs.Scenarios;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results;
using Hyperscale.Det.Sim.Load.Log;

namespace Hyperscale.Det.Sim.Load.Checkers.Traffic;

/// <summary>What one generator has put on the network, beside what the job wants and what the report says of
/// it.</summary>
internal sealed class GeneratorTraffic
{
    /// <summary>Between a reason and what follows from it, a loop needs less than this, unless it stalls. A
    /// ramp moves in steps of 5 ms.</summary>
    public static readonly Duration Slack = Duration.FromMilliseconds(10);

    private readonly List<Stall> _stalls;

    private GeneratorTraffic(LoadOutcome outcome, int number, List<Stall> stalls)
    {
        (Number, Life, Kernel, _stalls) =
            (number, outcome.Generators[number], outcome.Wire.Kernels[number], stalls);
        Workflow =
            outcome.Spec.AllWorkflows.First(one => one.Name == Life.Workflow && one.Part.Index == Life.Part);
        Stats = !Workflow.IsOnce
            ? outcome.Report.Runs.Single(run => run.Workflow == Life.Workflow && run.Part.Index == Life.Part
                && run.Datacenter == outcome.Status.Slots[Life.Datacenter].Datacenter).Stats
            : (Workflow == outcome.Spec.Before ? outcome.Status.Before : outcome.Status.After)!.Stats!;
        Requests = outcome.Wire.Requests.FindAll(request => request.Connection.Generator == number);
        Connections = outcome.Wire.Connections.FindAll(connection => connection.Generator == number);
        LookUps = outcome.Wire.LookUps.FindAll(lookUp => lookUp.Generator == number);
        Steps = Workflow.Scenario is { } scenario
            ? [.. scenario.Steps.Select(step => new StepTraffic(this, step))]
            : [new StepTraffic(this, null)];
    }

    public int Number { get; }

    public GeneratorLife Life { get; }

    public KernelCounts Kernel { get; }

    public WorkflowSpec Workflow { get; }

    public AttemptStats Stats { get; }

    public List<WireRequest> Requests { get; }

    public List<WireConnection> Connections { get; }

    public List<NameLookUp> LookUps { get; }

    /// <summary>With those of the setup. A plain request is one step.</summary>
    public List<StepTraffic> Steps { get; }

    public bool IsHttp2 => Workflow.Scenario?.Version == HttpVersion.Http2;

    /// <summary>How many requests one connection can have at once.</summary>
    public int Streams => IsHttp2 ? Workflow.Scenario!.Streams : 1;

    /// <summary>Also those of the setup.</summary>
    public IEnumerable<ErrorCount> ErrorKinds =>
        Stats.ErrorKinds.Concat(Stats.Apart.SelectMany(apart => apart.ErrorKinds));

    /// <summary>The step that each run begins with exactly once; null if there is none.</summary>
    public StepTraffic? Opener => Steps.Find(step => !step.IsSetup) is
    {
        IsOnWire: true,
        Spec: null or { IsOneRequest: true },
    } first ? first : null;

    /// <summary>How many requests can have failed before a socket got a byte of them: while they waited for a
    /// name, a connection, the settings of a server, or room in a shared socket.</summary>
    public long UnsentMax => LookUps.Exists(lookUp => lookUp.Addresses.Count == 0) || HasLongStall
        || Connections.Exists(one => one.Greeting is not null && (one.WasFull || one.HasPing))
            ? int.MaxValue
            : Streams * Connections.Count(CanHaveKeptRequests);

    /// <summary>Stalls that follow each other closely are one.</summary>
    public Duration LongestStall =>
        _stalls.Select(stall => stall.To - stall.From).DefaultIfEmpty().Max() + Slack;

    // A request can time out in it while it waits for its name.
    private bool HasLongStall => Steps.Min(step => step.Timeout) is var timeout
        && LookUps.DistinctBy(one => one.Name)
            .Any(one => Resumed(one.Answered) - Since(one.Asked) >= timeout);

    public static List<GeneratorTraffic> Of(LoadOutcome outcome)
    {
        var stalls = new List<Stall>();
        foreach (var stall in outcome.Wire.Stalls.OrderBy(one => one.From))
        {
            if (stalls.Count > 0 && stall.From <= stalls[^1].To + Slack)
                stalls[^1] = stalls[^1] with { To = Instant.Later(stalls[^1].To, stall.To) };
            else stalls.Add(stall);
        }

        return [.. outcome.Generators.Select((_, number) => new GeneratorTraffic(outcome, number, stalls))];
    }

    /// <summary>What a loop does at an instant was due at this one, or later.</summary>
    public Instant Since(Instant instant) =>
        (_stalls.Find(stall => stall.From <= instant && instant <= stall.To + Slack)?.From ?? instant)
            - Slack;

    /// <summary>What is due at an instant is done by this one.</summary>
    public Instant Resumed(Instant instant) =>
        (_stalls.Find(stall => stall.From - Slack <= instant && instant <= stall.To)?.To ?? instant) + Slack;

    /// <summary>The look-ups of a name that found something.</summary>
    public List<NameLookUp> AddressesOf(string name) =>
        LookUps.FindAll(lookUp => lookUp.Name == name && lookUp.Addresses.Count > 0);

    /// <summary>The errors whose kind begins with one of these texts.</summary>
    public List<ErrorCount> ErrorsOf(params string[] kinds) =>
        [.. ErrorKinds.Where(one => kinds.Any(kind => one.Kind.StartsWith(kind, StringComparison.Ordinal)))];

    public override string ToString() => $"generator {Number} of '{Life.Workflow}'";

    // Only the first stream leaves before the server's settings are read.
    private bool CanHaveKeptRequests(WireConnection connection) => connection.Greeting?.Read is { } read
        ? connection.Requests is not [var first, ..]
            || (Streams > 1 && read.Turn.Ended - first.Earliest >= Steps.Min(step => step.Timeout))
        : connection.Requests is [] or [{ Stream: 1 }];
}
