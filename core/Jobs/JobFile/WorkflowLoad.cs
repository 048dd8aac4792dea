using Hyperscale.Det.Jobs.JobFile.Json;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Jobs.JobFile;

/// <summary>Reads how much load a workflow makes: <c>vus</c> or <c>rate</c>, and how it changes.</summary>
internal static class WorkflowLoad
{
    private static readonly Duration Longest = Duration.FromSeconds(JobLimits.DurationSecondsMax);

    /// <summary>The time that <c>iterations</c> get without a <c>duration</c>, beyond what their rate
    /// needs.</summary>
    private static readonly Duration IterationsTime = Duration.FromMinutes(10);

    /// <param name="load">The workflow with its plain fields.</param>
    public static WorkflowSpec Read(WorkflowSpec load, JsonFields fields, WorkflowKind? kind)
    {
        load = fields.Find("stages") is { } list ? Staged(load, list, fields) : Steady(load, fields, kind);
        if (kind == WorkflowKind.Exec)
        {
            foreach (var name in (string[])["vus", "rate", "maxVus"])
                fields.Find(name)?.Fault("is only for kind http; remove it or change the kind");
            return load;
        }

        if (fields.Find("iterations") is { } iterations) load = Counted(load, iterations, fields);
        if (load.WarmUp >= load.Duration)
            fields.Find("warmUp")?.Fault($"is not shorter than the workflow, which takes {load.Duration}");
        if (load.Vus is not null) fields.Find("maxVus")?.Fault("is only for rates; remove it");
        else fields.Find("pace")?.Fault("is only for vus, because a rate starts the iterations; remove it");
        return load;
    }

    /// <summary>Says if the think times keep every iteration from a step; null if they do not.</summary>
    public static string? WhyTooShort(WorkflowSpec workflow)
    {
        var left = workflow.SendingTime;
        foreach (var step in workflow.Scenario?.Steps ?? [])
        {
            if (step.IsOptional || step.Branch is not null) continue;
            if (left <= Duration.Zero)
                return $"ends before any iteration comes to step '{step.Name}'; raise the duration, or set "
                    + "gracefulStop";
            left -= (step.Think?.From ?? Duration.Zero) * step.Repeat;
        }
        return null;
    }

    private static WorkflowSpec Counted(WorkflowSpec load, JsonValue at, JsonFields fields)
    {
        fields.Find("warmUp")?.Fault(
            "cannot be there with iterations, which all count; warm up in a workflow before this one");
        if (load.Iterations is not { } count) return load;
        if (count < load.Vus)
            at.Fault($"is less than the {load.Vus} virtual users, who share the iterations; raise it");
        var seconds = load.Rate is { Thousandths: > 0 and var rate } ? ((count * 1000) + rate - 1) / rate : 0;
        if (load is { Pace: { } pace, Vus: > 0 and var users })
            seconds = (long)Math.Ceiling(Math.Floor((decimal)count / users) * pace.Milliseconds / 1000);
        var needed = Duration.FromSeconds(Math.Min(seconds, JobLimits.DurationSecondsMax));
        var duration = (fields.Find("duration") ?? fields.Find("stages")) is not null
            ? load.Duration
            : Duration.Shorter(needed + (load.Ramp ?? default) + IterationsTime, Longest);
        if (load.Rate is { } steady && load.Stages.Count == 0
            && (Int128)(count - 1) * 1_000_000_000_000 >= (Int128)duration.Nanoseconds * steady.Thousandths)
            at.Note($"cannot be reached at this rate in {duration}; the duration ends the workflow first");
        return load with { Duration = duration };
    }

    private static WorkflowSpec Steady(WorkflowSpec load, JsonFields fields, WorkflowKind? kind)
    {
        var time = kind != WorkflowKind.Exec && fields.Find("iterations") is not null
            ? fields.Find("duration")
            : fields.Require("duration", "a duration such as 30s");
        var duration = time?.Duration();
        var (vus, rate) = (fields.Find("vus"), fields.Find("rate"));
        if (kind == WorkflowKind.Http && vus is null == rate is null)
        {
            var found = vus is null ? "neither vus nor rate" : "both vus and rate";
            fields.Fault($"has {found}; use one of them: vus for users who wait for each response, "
                + "rate for requests per second");
        }

        if (kind != WorkflowKind.Exec) load = load with { Vus = vus?.Integer(least: 1), Rate = rate?.Rate() };
        return load with { Duration = duration ?? Longest, Ramp = RampOf(fields, duration) };
    }

    private static Duration? RampOf(JsonFields fields, Duration? duration)
    {
        if (fields.Find("ramp") is not { } ramp) return null;
        if (fields.Find("vus") is not null) return ramp.Duration(duration);
        ramp.Fault("needs vus; add vus or remove ramp");
        return null;
    }

    // The highest level is the workflow's vus or rate, so that whoever looks at these knows the most load.
    private static WorkflowSpec Staged(WorkflowSpec load, JsonValue list, JsonFields fields)
    {
        fields.Find("duration")?.Fault("is the sum of the stages; remove it");
        fields.Find("ramp")?.Fault("is for workflows without stages; add a stage instead");
        var items = list
            .Items("stages such as { \"duration\": \"1m\", \"vus\": 100 }")
            .Select(item => item.Fields()).OfType<JsonFields>().ToList();
        var isRate = fields.Find("rate") is not null || items.Any(item => item.Find("rate") is not null);
        var (name, other) = isRate ? ("rate", "vus") : ("vus", "rate");
        var stages = new List<LoadStage>();
        if (fields.Find(name) is { } start && Level(start, isRate) is { } first)
            stages.Add(new LoadStage(Duration.Zero, first));
        fields.Find(other)?.Fault($"cannot be there with stages of {name}; use one of them");
        foreach (var item in items)
        {
            item.Find(other)?.Fault($"cannot be there with stages of {name}; use one of them");
            var duration = item.Require("duration")?.DurationOrZero();
            var level = item.Require(name, $"the {name} at the end of the stage") is { } at
                ? Level(at, isRate)
                : null;
            stages.Add(new LoadStage(duration ?? default, level ?? 0) { Name = item.Find("name")?.Name() });
            if (load.Kind != WorkflowKind.Http) item.Find("name")?.Fault("is only for kind http; remove it");
        }

        if (stages.Select(stage => stage.Name).OfType<string>().Distinct().Count() > NamedStages.CountMax)
            list.Unreadable(
                $"has more than {NamedStages.CountMax} names; name only those that thresholds need");

        var most = stages.Count == 0 ? 0 : stages.Max(stage => stage.Level);
        var sum = stages.Aggregate(Duration.Zero, (all, stage) => all + stage.Duration);
        if (most == 0) list.Fault($"has no load; raise {name} in one of the stages");
        if (sum == Duration.Zero || sum > Longest) list.Fault("takes no time, or more than 30 days");
        return load with
        {
            Vus = isRate ? null : (int)most,
            Rate = isRate ? new RequestRate(most) : null,
            Duration = sum,
            Stages = stages,
        };
    }

    private static long? Level(JsonValue at, bool isRate) =>
        isRate ? at.RateOrZero()?.Thousandths : at.Integer();
}
