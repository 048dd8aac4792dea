using System.Buffers;
using System.Globalization;
using System.Text.Json;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Jobs.Scenarios;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Results.LoadLimits;

/// <summary>Makes the job of a trial from the user's job: a short and steady load at some level.</summary>
/// <remarks>A level is the whole job's rate in thousandths. For a job without a rate, it is the number of
/// users in each datacenter. All workflows keep their shares of the load.</remarks>
public sealed class TrialJobs
{
    private const int WarmUpsInStep = 5;

    private readonly JobSpec _spec;
    private readonly Duration _length;
    private readonly List<WorkflowSpec> _workflows;
    private readonly long _ownLevel;

    /// <param name="spec">Has no <see cref="FaultsOf"/>.</param>
    /// <param name="length">How long a trial measures.</param>
    public TrialJobs(JobSpec spec, Duration length)
    {
        Invariant.Holds(FaultsOf(spec).Count == 0);
        (_spec, _length) = (spec, length);
        _workflows = [.. spec.Workflows.Where(workflow => workflow.Part.Index == 0)];
        var load = TargetLoad.Of(spec)!;
        IsRate = load.Rate.Thousandths > 0;
        _ownLevel = IsRate ? load.Rate.Thousandths : load.Vus / spec.Datacenters.Copies;
    }

    /// <summary>Whether loads are rates; otherwise they are numbers of users.</summary>
    public bool IsRate { get; }

    /// <summary>The lowest level: each workflow has at least some load.</summary>
    public long LevelMin => IsRate
        ? ((_ownLevel - 1) / _workflows.Min(workflow => workflow.Rate?.Thousandths ?? long.MaxValue)) + 1
        : 1;

    /// <summary>Why a job cannot be searched; empty if it can.</summary>
    public static IReadOnlyList<string> FaultsOf(JobSpec spec)
    {
        List<string> faults =
        [
            .. spec.Workflows.Where(workflow => workflow is { Part.Index: 0, MakesLoad: true })
                .Where(workflow => !IsScaled(workflow))
                .Select(workflow => $"workflow '{workflow.Name}' has neither vus nor rate, so its load "
                    + "cannot be changed; give it one of them, or remove it"),
        ];
        if (faults.Count == 0 && !spec.Workflows.Any(IsScaled))
            faults.Add("the job makes no load; add a workflow with vus or rate");
        return faults;
    }

    /// <summary>Where a search up to this level begins if the user does not say.</summary>
    public long UsualLevelMin(long max) => Math.Max(LevelMin, LimitConfig.UsualLevelMin(max));

    /// <summary>What the trials do differently from the job, besides load and duration.</summary>
    public IEnumerable<string> Notes()
    {
        foreach (var threshold in _spec.Thresholds.Where(threshold => !IsKept(threshold)))
            yield return $"trials leave out the threshold {threshold.Described}, because they set the load";
        if (_spec.MaxMissingLoad is not null)
            yield return "trials leave out maxMissingLoad, because a load holds only if it was made";
        foreach (var workflow in _workflows.Where(IsScaled))
        {
            var name = $"workflow '{workflow.Name}'";
            if (workflow.Stages.Count > 0)
                yield return $"{name} runs without its stages; their highest load sets its share";
            if (workflow.Iterations is not null) yield return $"{name} runs without its iterations";
            if (ThinkingOf(workflow) > _length)
                yield return $"{name} warms up for {WarmUpOf(workflow)} in each trial, because one iteration "
                    + "takes that long";
            if (workflow.Scenario is { } scenario
                && scenario.UniqueValues.Any(one => scenario.IsPerUser(one.Name)))
                yield return $"{name} has the same users in each trial, with the same values in their setup";
            if (IsRate && workflow.Vus is not null)
                yield return $"{name} has vus; they change in proportion to the rate of the other workflows";
        }
    }

    /// <summary>The load of a level on the target, from all datacenters together.</summary>
    public decimal LoadOf(long level) => IsRate
        ? level / 1000m
        : TargetLoad.Of(_spec with
        {
            Workflows =
            [
                .. _spec.Workflows.Select(workflow => IsScaled(workflow)
                    ? workflow with { Vus = (int)VusOf(workflow, level), Duration = DurationOf(workflow) }
                    : workflow),
            ],
        })!.Vus;

    /// <summary>The highest level whose load is at most this; null if even the lowest has more.</summary>
    public long? LevelOf(decimal load)
    {
        var (low, high) = (LevelMin, (long)(IsRate ? load * 1000 : load / _spec.Datacenters.Copies));
        if (high < low || LoadOf(low) > load) return null;
        while (low < high)
        {
            var middle = (low + high + 1) / 2;
            (low, high) = LoadOf(middle) <= load ? (middle, high) : (low, middle - 1);
        }

        return low;
    }

    /// <summary>Why the later steps of a workflow got too little of a trial's load; null if they did
    /// not.</summary>
    /// <param name="latencyOf">The usual latency by workflow and step, as the trial has measured it.</param>
    public string? WhyCutShort(Func<string, string, Duration> latencyOf)
    {
        foreach (var workflow in _workflows.Where(one => one.Scenario?.Steps.Count > 1))
        {
            var run = IterationLength.Of(workflow, step => latencyOf(workflow.Name, step.Name));
            var late = run - WarmUpOf(workflow)!.Value;
            var share = (Int128)late.Nanoseconds * JobLimits.MillionthsMax / LengthOf(workflow).Nanoseconds;
            if (share <= JobDefaults.MaxMissingLoadMillionths) continue;
            var needed = Duration.FromSeconds((run.Milliseconds + 999) / 1000);
            return $"an iteration of workflow '{workflow.Name}' took longer than its warm-up of "
                + $"{WarmUpOf(workflow)}, so its later steps got less load. Give it a warmUp of {needed}";
        }

        return null;
    }

    /// <summary>The job file of a trial.</summary>
    /// <param name="file">The user's job file in strict JSON.</param>
    /// <param name="nextRunOf">By workflow: the first iteration whose values no earlier trial has sent; null
    /// if none has said so.</param>
    public byte[] Write(ReadOnlyMemory<byte> file, long level, Func<string, long?>? nextRunOf = null)
    {
        using var document = JsonDocument.Parse(file);
        var buffer = new ArrayBufferWriter<byte>();
        using var writer = new Utf8JsonWriter(buffer);
        var job = document.RootElement;
        writer.WriteStartObject();
        writer.WriteString("name", TrialNames.Of(_spec.Name));
        foreach (var field in job.EnumerateObject())
            if (field.Name is not ("name" or "thresholds" or "workflows" or "maxMissingLoad" or "scale"))
                field.WriteTo(writer);
        writer.WriteStartArray("thresholds");
        for (var i = 0; i < _spec.Thresholds.Count; i++)
            if (IsKept(_spec.Thresholds[i])) job.GetProperty("thresholds")[i].WriteTo(writer);
        writer.WriteEndArray();
        writer.WriteStartArray("workflows");
        for (var i = 0; i < _workflows.Count; i++)
        {
            var written = job.GetProperty("workflows")[i];
            var workflow = _workflows[i];
            if (IsScaled(workflow)) Write(writer, written, workflow, level, nextRunOf?.Invoke(workflow.Name));
            else written.WriteTo(writer);
        }

        writer.WriteEndArray();
        writer.WriteEndObject();
        writer.Flush();
        return buffer.WrittenSpan.ToArray();
    }

    /// <summary>A load in words, such as <c>250 requests/s</c>.</summary>
    public string Described(decimal load) => load == 1
        ? $"1 {ShownUnit.Split('/')[0][..^1]}{(IsRate ? "/s" : "")}"
        : $"{load.ToString("0.###", CultureInfo.InvariantCulture)} {ShownUnit}";

    /// <summary>The unit as users read it.</summary>
    public string ShownUnit => Unit == "runs/s" ? "iterations/s" : Unit;

    /// <summary>What loads are counted in, as the JSON result names it.</summary>
    public string Unit => !IsRate ? "users"
        : _workflows.Exists(workflow => workflow is { Rate: not null, Kind: WorkflowKind.Http }
            && workflow.PlannedRequests is null) ? "runs/s"
        : "requests/s";

    private void Write(
        Utf8JsonWriter writer, JsonElement written, WorkflowSpec workflow, long level, long? nextRun)
    {
        writer.WriteStartObject();
        foreach (var field in written.EnumerateObject())
        {
            if (field.Name is not ("duration" or "vus" or "rate" or "stages" or "ramp" or "warmUp"
                or "iterations" or "firstRun"))
                field.WriteTo(writer);
        }

        if ((nextRun ?? workflow.FirstRun) is > 0 and var firstRun) writer.WriteNumber("firstRun", firstRun);
        writer.WriteString("duration", DurationOf(workflow).ToString());
        if (workflow.Rate is { } rate)
            writer.WriteNumber("rate", new RequestRate(Scaled(rate.Thousandths, level)).Number);
        else writer.WriteNumber("vus", VusOf(workflow, level));
        if (WarmUpOf(workflow) is { } warmUp)
        {
            writer.WriteString("warmUp", warmUp.ToString());
            if (workflow.Vus is not null) writer.WriteString("ramp", warmUp.ToString());
        }

        writer.WriteEndObject();
    }

    private Duration DurationOf(WorkflowSpec workflow) =>
        LengthOf(workflow) + (WarmUpOf(workflow) ?? Duration.Zero);

    // Few users reach all their steps only if each makes a whole iteration.
    private Duration LengthOf(WorkflowSpec workflow) =>
        workflow.Vus is null ? _length : Duration.Longer(_length, ThinkingOf(workflow));

    // New connections and empty queues say nothing about a steady load, and neither do the first steps of a
    // scenario. Load tools have no warm-up.
    private Duration? WarmUpOf(WorkflowSpec workflow)
    {
        if (workflow.Kind != WorkflowKind.Http) return null;
        var (usual, thinking) = (_length / WarmUpsInStep, ThinkingOf(workflow));
        return thinking == Duration.Zero
            ? workflow.WarmUp ?? usual
            : Duration.Longer(workflow.WarmUp ?? Duration.Zero, thinking + usual);
    }

    private static Duration ThinkingOf(WorkflowSpec workflow) => Duration.Longer(
        workflow.Pace ?? default,
        IterationLength.Of(workflow, step => step.Stream?.Duration ?? Duration.Zero));

    // Each worker of a workflow needs a user.
    private long VusOf(WorkflowSpec workflow, long level) => Math.Max(
        _spec.Datacenters.UsersMin(workflow.Part.Count),
        Math.Min(int.MaxValue, Scaled(workflow.Vus ?? 0, level)));

    private long Scaled(long own, long level) => (long)((Int128)own * level / _ownLevel);

    private static bool IsScaled(WorkflowSpec workflow) => workflow is not { Vus: null, Rate: null };

    // A condition on the amount of load would fail the low trials, or tell nothing about the target.
    private static bool IsKept(Threshold threshold) => threshold.Stage is null
        && threshold.Metric is not (ThresholdMetric.Requests or ThresholdMetric.Rate or ThresholdMetric.Sum);
}
