using Hyperscale.Det.Jobs;
using Hyperscale.Det.Jobs.JobFile;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results.LoadLimits;
using Hyperscale.Det.Shell.Cli.JobFiles;
using Hyperscale.Det.Shell.Cli.Options;
using Hyperscale.Det.Shell.Cli.Terminal;

namespace Hyperscale.Det.Shell.Cli.Commands.Jobs;

/// <summary>A search that was checked before any load.</summary>
/// <param name="Length">How long a step measures.</param>
internal sealed record LimitPlan(
    string Name, LocalJob File, string? Target, TrialJobs Jobs, LimitConfig Config, Duration Length)
{
    /// <summary>The job of the highest step. The others differ only in their load.</summary>
    public JobSpec Spec { get; private init; } = null!;

    /// <exception cref="CliException">The job cannot be searched, or not within these bounds.</exception>
    public static LimitPlan Of(LocalJob file, string? target, LimitOrder order, CliContext context)
    {
        var spec = file.Read(target, context);
        if (TrialJobs.FaultsOf(spec) is { Count: > 0 } faults) throw new CliException(ExitCode.Usage, faults);
        if (order.Min > order.Max) throw new CliException(ExitCode.Usage, "--min is above --max; lower it");
        var jobs = new TrialJobs(spec, order.Step);
        var max = LevelOf("--max", order.Max);
        var min = order.Min is { } load ? LevelOf("--min", load) : jobs.UsualLevelMin(max);
        var config = new LimitConfig(min, max, order.Pause);
        var plan = new LimitPlan(spec.Name, file, target, jobs, config, order.Step);
        foreach (var note in jobs.Notes()) context.WriteError(note);
        plan.Check(min);
        return plan with { Spec = plan.Check(max) };

        long LevelOf(string option, decimal load) => jobs.LevelOf(load) ?? throw new CliException(
            ExitCode.Usage,
            $"{option} is too low; this job needs at least {jobs.Described(jobs.LoadOf(jobs.LevelMin))}");
    }

    /// <inheritdoc cref="TrialJobs.Write(ReadOnlyMemory{byte}, long, Func{string, long?}?)"/>
    public byte[] FileAt(long level, Func<string, long?>? nextRunOf = null) =>
        Jobs.Write(File.Bytes, level, nextRunOf);

    private JobSpec Check(long level)
    {
        var faults = new List<JobFault>();
        var step = $"a trial with {Jobs.Described(Jobs.LoadOf(level))} is not a valid job";
        return JobSpecReader.Read(FileAt(level), Target, faults) ?? throw new CliException(
            ExitCode.Usage, [.. faults.Select(fault => $"{step}: {fault.Path}: {fault.Message}")]);
    }
}
