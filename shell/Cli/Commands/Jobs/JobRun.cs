using System.CommandLine;
using Hyperscale.Det.Decisions.IdempotentSubmissions;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Shell.Cli.JobFiles;
using Hyperscale.Det.Shell.Cli.Options;
using Hyperscale.Det.Shell.Cli.Terminal;
using Hyperscale.Det.Shell.Cli.Views;
using Hyperscale.Det.Shell.Load.WorkloadPipe;
using Hyperscale.Det.Shell.Node.Json;

namespace Hyperscale.Det.Shell.Cli.Commands.Jobs;

/// <summary>How <c>run</c> takes a job from its file to its result.</summary>
internal sealed record JobRun(
    JobCluster Cluster, ParseResult Parsed, Interrupts Interrupts, CliContext Context)
{
    public string? Target { get; init; }

    public IdempotencyKey? Key { get; init; }

    public BaselineOrder? Baseline { get; init; }

    public bool IsJson { get; init; }

    public RequestLogOrder? Log { get; init; }

    /// <summary>The valid jobs that it has begun with.</summary>
    public List<JobSpec> Started { get; } = [];

    public async Task<ExitCode> RunAsync(
        LocalJob file, IEnumerable<string> reports, Action<StatusJson>? onEnded = null)
    {
        // The job is checked with its target's URL, so the target starts first.
        await using var target = await Cluster.StartTargetAsync(Parsed, file, Target);
        var url = target?.Url ?? Target;
        var spec = file.Read(url, Context);
        var job = new Submission(file, spec, url, Key, IsJson)
        {
            IsTestTarget = target is not null,
            HasOwnCluster = Cluster.GatesOf(Parsed) is null,
            OnEnded = onEnded,
        };
        Announce(job.LoadAt(accepted: null));
        List<ReportFile> files = [.. reports.Select(ReportFile.At)];
        var use = new JobCluster.Use(spec, url, IsJson, Interrupts, Context)
        {
            IsBrief = !Context.IsVerbose,
            RequestLog = Log,
        };
        Started.Add(spec);
        return (ExitCode)await Cluster.UseAsync(Parsed, use, async client =>
        {
            var baseline = await EarlierRun.OpenBaselineAsync(Baseline, spec, files, client);
            var follower = new JobFollower(client, Interrupts, Context);
            var accepted = await follower.SubmitAsync(job.File, job.Target, job.Key, baseline: baseline);
            Announce(job.LoadAt(accepted));
            var code = await job.FinishAsync(accepted, follower, files, baseline, Context);
            await JobFollower.SendLastSeriesAsync(client, accepted.Id, Context);
            return (int)code;
        });
    }

    private void Announce(string? load)
    {
        if (load is not null)
            Context.Out.WriteLine(Context.IsVerbose ? $"load: {load}" : BriefResult.LoadLine(load));
    }
}
