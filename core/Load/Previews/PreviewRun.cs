using Hyperscale.Det.Jobs;
using Hyperscale.Det.Jobs.Scenarios;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results;

namespace Hyperscale.Det.Load.Previews;

/// <summary>One run of a workflow in virtual time: on all its workers, or a sample of its load.</summary>
/// <remarks>A sample is one of many equal parts, so it has the stages, rows and limits of the whole.
/// </remarks>
internal sealed class PreviewRun
{
    // With fewer users, a sample's ramp would have a few large steps.
    private const int SampleUsersMin = 10;
    private const int SampleRunsOfUser = 10;

    private readonly List<(LoadPlace Place, AttemptStats Stats)> _parts = [];
    private readonly VuRamp _ramp;
    private int _usersMax;

    private PreviewRun(WorkflowSpec workflow, int stride)
    {
        (Workflow, Stride) = (workflow, stride);
        Series = new LoadSeries(workflow.ToScenario().Steps.Count, workflow.SendingTime);
        var curve = workflow.Stages.Count == 0 ? null : new LoadCurve(workflow.Stages);
        _ramp = new VuRamp(workflow.Ramp ?? Duration.Zero, workflow.Vus ?? 0, curve);
    }

    public WorkflowSpec Workflow { get; }

    /// <summary>It has every n-th user or run; 1 for all.</summary>
    public int Stride { get; }

    public LoadSeries Series { get; }

    public Duration Ran { get; private set; }

    /// <summary>False if the load is too long even for a sample, and was left after <see cref="Ran"/>.
    /// </summary>
    public bool IsWhole { get; private set; } = true;

    public IEnumerable<AttemptStats> Stats => _parts.Select(part => part.Stats);

    /// <summary>The most users at once, in all datacenters.</summary>
    public long Users => Stride == 1 ? _usersMax
        : (long)Math.Round(Workflow.Vus is { } vus ? _usersMax * WeightAmong(vus) : Series.UsersMax);

    /// <summary>How many numbers of runs lie up to the last one that it has used.</summary>
    public long RunNumbers => (Workflow.FirstRun * Workflow.Part.Count * Workflow.Datacenters) + (Stride == 1
        ? _parts.Max(part => RunNumbersOf(part.Place, part.Stats.Runs ?? 0))
        : (long)Math.Round(Series.MeanWeight * (_parts[0].Stats.Runs ?? 0)));

    private long Ticks { get; set; }

    /// <summary>Runs as much of the load as the ticks allow.</summary>
    public static PreviewRun Of(WorkflowSpec workflow, PreviewSetting setting)
    {
        var ticksMax = setting.TicksMax;
        var runs = workflow.Iterations ?? (workflow.PlannedRuns * workflow.Part.Count / SampleRunsOfUser);
        var users = Math.Min(workflow.Vus ?? workflow.MaxVus ?? RatePlan.UsersMax, runs ?? long.MaxValue);
        var widest = PrimeUpTo((int)(Math.Min(users, JobLimits.VusMax) / SampleUsersMin));
        var least = new PreviewRun(workflow, widest).Run(setting, ticksMax);
        if (widest == 1 || !least.IsWhole) return least;

        // Some ticks come from the time alone, so this errs towards a smaller sample.
        var ofDatacenter = least.Ticks * widest;
        var stride = ofDatacenter * workflow.Datacenters <= ticksMax
            ? 1
            : Math.Max(2, PrimeUpTo((int)Math.Min(widest, (ofDatacenter / ticksMax * 3 / 2) + 2)));
        if (stride == widest) return least;
        return new PreviewRun(workflow, stride).Run(setting, 2 * ticksMax) is { IsWhole: true } larger
            ? larger
            : least;
    }

    // A prime stride meets all rows of a pattern such as every other row.
    private static int PrimeUpTo(int limit) => Enumerable.Range(2, Math.Max(0, limit - 1)).Reverse()
        .FirstOrDefault(n => Enumerable.Range(2, (int)Math.Sqrt(n) - 1).All(d => n % d != 0), 1);

    private static long RunNumbersOf(LoadPlace place, long runs) =>
        runs == 0 ? 0 : place.NumberOf(((runs - 1) * place.Parts) + place.Part) + 1;

    // To open a WebSocket takes a response, and so does to await a message. To send one takes none.
    private static Duration TimeOf(StepSpec step, Duration latency) => step.WebSocket is { } socket
        ? latency * ((socket.Opens ? 1 : 0) + (socket.Awaits is null ? 0 : 1))
        : step.Stream?.Duration ?? latency;

    private double WeightAt(Duration time) => Stride == 1 ? 1
        : Workflow.Vus is null ? (double)Workflow.Datacenters * Stride
        : WeightAmong(Math.Max(1, _ramp.StartedAt(Instant.Zero + time)));

    private double WeightAmong(int users) =>
        (double)Workflow.Datacenters * users / new LoopShare(0, Stride).Of(users);

    private List<LoadPlace> Places(DatacenterChoice? choice)
    {
        var (datacenters, parts) = (Workflow.Datacenters, Workflow.Part.Count);
        // With the first user, a sample has load whenever the whole has some.
        if (Stride > 1) return [new LoadPlace(0, datacenters, 0, Stride)];
        var total = choice is { IsTotal: true } ? choice : null;
        return
        [
            .. from datacenter in Enumerable.Range(0, total?.Count ?? datacenters)
               from part in Enumerable.Range(0, parts)
               let place = new LoadPlace(datacenter, datacenters, part, parts)
               select place with { OfTotal = total?.PartOf(datacenter, Workflow) },
        ];
    }

    private PreviewRun Run(PreviewSetting setting, long ticksMax)
    {
        var program = new ScenarioProgram(AssumedResponses.In(Workflow.ToScenario()), Workflow.Lanes);
        var rows = program.Tables.Select(setting.RowsOf).ToList();
        List<Duration> latencies =
            [.. Workflow.ToScenario().Steps.Select(step => TimeOf(step, setting.Latency))];
        var places = Places(setting.Datacenters);
        foreach (var place in places)
        {
            var load = new SharedLoad(
                LoadConfig.Of(Workflow, program, place), table => rows[program.Tables.IndexOf(table)]);
            var host = new MadeUpHost(load, latencies, WeightAt);
            var byShare = (place.OfTotal?.Of(ticksMax) ?? 0) / place.Parts;
            var isWhole = host.TryRun(Series, Math.Max(byShare, ticksMax / places.Count));
            // After the first part that was left, the sums lack its load.
            Ran = !isWhole ? (IsWhole ? host.Ran : Duration.Shorter(Ran, host.Ran))
                : IsWhole ? Duration.Longer(Ran, host.Ran)
                : Ran;
            (IsWhole, Ticks, _usersMax) = (IsWhole && isWhole, Ticks + host.Ticks, _usersMax + host.UsersMax);
            _parts.Add((place, host.Stats()));
        }

        return this;
    }
}
