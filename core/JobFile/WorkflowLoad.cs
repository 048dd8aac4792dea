using Hyperscale.Det.JobFile.Json;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.JobFile;

/// <summary>Reads how much load a workflow makes: <c>vus</c> or <c>rate</c>, and how it changes.</summary>
internal sealed record WorkflowLoad(int? Vus, RequestRate? Rate, Duration? Duration)
{
    private static readonly Duration Longest =
        Kernel.Duration.FromSeconds(JobLimits.DurationSecondsMax);

    /// <summary>The time that <c>iterations</c> get without a <c>duration</c>, beyond what their rate
    /// needs.</summary>
    private static readonly Duration IterationsTime = Kernel.Duration.FromMinutes(10);

    public long? Iterations { get; private init; }

    public Duration? Ramp { get; init; }

    public IReadOnlyList<LoadStage> Stages { get; private init; } = [];

    public int? MaxVus { get; init; }

    public Duration? WarmUp { get; private init; }

    public static WorkflowLoad Read(JsonFields fields, WorkflowKind? kind)
    {
        var load = fields.Find("stages") is { } stages ? Staged(stages, fields) : Steady(fields, kind);
        if (kind == WorkflowKind.Exec)
        {
            foreach (var name in (string[])["vus", "rate", "stages", "maxVus", "warmUp"])
                fields.Find(name)?.Fault("is only for kind http; remove it or change the kind");
            return new WorkflowLoad(null, null, load.Duration);
        }

        if (fields.Find("iterations") is { } iterations) load = Counted(load, iterations, fields);
        var warmUp = fields.Find("warmUp");
        var warm = warmUp?.Duration(Longest);
        if (warm >= load.Duration)
            warmUp?.Fault($"is not shorter than the workflow, which takes {load.Duration}");
        if (fields.Find("maxVus") is not { } most) return load with { WarmUp = warm };
        if (load.Vus is not null) most.Fault("is only for rates; remove it");
        return load with { WarmUp = warm, MaxVus = most.Integer(1, JobLimits.VusMax) };
    }

    private static WorkflowLoad Counted(WorkflowLoad load, JsonValue at, JsonFields fields)
    {
        fields.Find("warmUp")?.Fault(
            "cannot be there with iterations, which all count; warm up in a workflow before this one");
        if (at.Whole(1, JobLimits.IterationsMax) is not { } count) return load;
        if (count < load.Vus)
            at.Fault($"is less than the {load.Vus} virtual users, who share the iterations; raise it");
        var seconds = load.Rate is { Thousandths: > 0 and var rate } ? ((count * 1000) + rate - 1) / rate : 0;
        var needed = Kernel.Duration.FromSeconds(Math.Min(seconds, JobLimits.DurationSecondsMax));
        var duration = load.Duration
            ?? Kernel.Duration.Shorter(needed + (load.Ramp ?? default) + IterationsTime, Longest);
        if (load.Rate is { } steady && load.Stages.Count == 0
            && (Int128)(count - 1) * 1_000_000_000_000 >= (Int128)duration.Nanoseconds * steady.Thousandths)
            at.Note($"cannot be reached at this rate in {duration}; the duration ends the workflow first");
        return load with { Iterations = count, Duration = duration };
    }

    private static WorkflowLoad Steady(JsonFields fields, WorkflowKind? kind)
    {
        var time = kind != WorkflowKind.Exec && fields.Find("iterations") is not null
            ? fields.Find("duration")
            : fields.Require("duration", "a duration such as 30s");
        var duration = time?.Duration(Longest);
        var (vus, rate) = (fields.Find("vus"), fields.Find("rate"));
        if (kind == WorkflowKind.Http && vus is null == rate is null)
        {
            var found = vus is null ? "neither vus nor rate" : "both vus and rate";
            fields.Fault($"has {found}; use one of them: vus for users who wait for each answer, "
                + "rate for requests per second");
        }

        if (kind == WorkflowKind.Exec)
            return new WorkflowLoad(null, null, duration) { Ramp = RampOf(fields, duration) };
        return new WorkflowLoad(vus?.Integer(1, JobLimits.VusMax), rate?.Rate(), duration)
        {
            Ramp = RampOf(fields, duration),
        };
    }

    private static Duration? RampOf(JsonFields fields, Duration? duration)
    {
        if (fields.Find("ramp") is not { } ramp) return null;
        if (fields.Find("vus") is not null) return ramp.Duration(duration ?? Longest);
        ramp.Fault("needs vus; add vus or remove ramp");
        return null;
    }

    // The highest level is the workflow's vus or rate, so that whoever looks at these knows the most load.
    private static WorkflowLoad Staged(JsonValue list, JsonFields fields)
    {
        fields.Find("duration")?.Fault("is the sum of the stages; remove it");
        fields.Find("ramp")?.Fault("is for workflows without stages; add a stage instead");
        var items = list
            .Items("stages such as { \"duration\": \"1m\", \"vus\": 100 }", 1, JobLimits.StagesMax)
            .Select(item => item.Fields(["duration", "vus", "rate"])).OfType<JsonFields>().ToList();
        var isRate = fields.Find("rate") is not null || items.Any(item => item.Find("rate") is not null);
        var (name, other) = isRate ? ("rate", "vus") : ("vus", "rate");
        var stages = new List<LoadStage>();
        if (fields.Find(name) is { } start && Level(start, isRate) is { } first)
            stages.Add(new LoadStage(Kernel.Duration.Zero, first));
        fields.Find(other)?.Fault($"cannot be there with stages of {name}; use one of them");
        foreach (var item in items)
        {
            item.Find(other)?.Fault($"cannot be there with stages of {name}; use one of them");
            var duration = item.Require("duration", "a duration such as 30s")?.DurationOrZero(Longest);
            var level = item.Require(name, $"the {name} at the end of the stage") is { } at
                ? Level(at, isRate)
                : null;
            stages.Add(new LoadStage(duration ?? default, level ?? 0));
        }

        var most = stages.Count == 0 ? 0 : stages.Max(stage => stage.Level);
        var sum = stages.Aggregate(Kernel.Duration.Zero, (all, stage) => all + stage.Duration);
        if (most == 0) list.Fault($"has no load; raise {name} in one of the stages");
        if (sum == Kernel.Duration.Zero || sum > Longest) list.Fault("takes no time, or more than 30 days");
        return new WorkflowLoad(isRate ? null : (int)most, isRate ? new RequestRate(most) : null, sum)
        {
            Stages = stages,
        };
    }

    private static long? Level(JsonValue at, bool isRate) =>
        isRate ? at.RateOrZero()?.Thousandths : at.Integer(0, JobLimits.VusMax);
}
