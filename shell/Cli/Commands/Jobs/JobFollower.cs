using System.Text.Json;
using Hyperscale.Det.Decisions.IdempotentSubmissions;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results;
using Hyperscale.Det.Results.Baselines;
using Hyperscale.Det.Shell.Cli.Client;
using Hyperscale.Det.Shell.Cli.JobFiles;
using Hyperscale.Det.Shell.Cli.Options;
using Hyperscale.Det.Shell.Cli.Reports;
using Hyperscale.Det.Shell.Cli.Terminal;
using Hyperscale.Det.Shell.Cli.Views;
using Hyperscale.Det.Shell.Io.Telemetry;
using Hyperscale.Det.Shell.Node.Http;
using Hyperscale.Det.Shell.Node.Json;

namespace Hyperscale.Det.Shell.Cli.Commands.Jobs;

/// <summary>Submits a job and waits until it has ended. The first signal cancels the job, if this
/// command has made it.</summary>
internal sealed class JobFollower(GateClient gates, Interrupts interrupts, CliContext context)
{
    /// <summary>How long a cancelled job may take to end.</summary>
    public static readonly TimeSpan CancelMax = TimeSpan.FromSeconds(30);

    // CI kills a command some seconds after its signal, and the job must be cancelled by then.
    private static readonly TimeSpan LastTryMax = TimeSpan.FromSeconds(3);

    // A search for a limit submits many jobs with the same notes.
    private readonly HashSet<string> _told = [];

    /// <param name="key">Null for a new key.</param>
    /// <param name="changed">A changed job file to send in its place.</param>
    public async Task<AcceptedJson> SubmitAsync(
        LocalJob file, string? target, IdempotencyKey? key, byte[]? changed = null, Baseline? baseline = null)
    {
        gates.OnWait = context.WriteError;
        try
        {
            await gates.SendFilesAsync(file.Files, interrupts.Asked);
            var marks = SubmissionMarks.Draw(isKeyShared: key is not null, baseline?.Datacenters);
            var used = key ?? ClientKeys.OfUser().Next(context.WriteError);
            var accepted = await FindJobAsync(
                cancellation => gates.SubmitAsync(
                    changed is null ? file.Bytes : changed, target, used, marks, cancellation));
            var ofGate = accepted.Notes.Where(note => note.Path is JobSecrets.Path or JobHosts.NotePath);
            foreach (var note in ofGate)
                if (_told.Add(note.Message)) context.WriteError(note.Message);
            return accepted;
        }
        catch (InterruptedInDoubtException e)
        {
            throw new CliException(
                ExitCode.JobCancelled,
                $"interrupted; {e.Message}\nIts load may be running: look for it with 'hyperscale jobs'");
        }
        catch (OperationCanceledException)
        {
            throw new CliException(
                ExitCode.JobCancelled, "interrupted before the cluster accepted the job");
        }
    }

    /// <summary>Shows the job until it has ended.</summary>
    /// <param name="isOwn">False if somebody else may wait for the job, because they have made it.</param>
    /// <returns>Everything that is known of the ended job.</returns>
    public async Task<StatusJson> FollowAsync(JobId job, IProgressView view, bool isOwn)
    {
        using var stop = new CancellationTokenSource();
        gates.OnWait = view.Note;
        var following = view.FollowAsync(gates.FollowAsync(job, stop.Token));
        if (await Task.WhenAny(following, interrupts.UntilAskedAsync()) != following)
            await (isOwn ? CancelAsync(job, view, following, stop) : LeaveAsync(job, following, stop));
        await following;
        gates.OnWait = context.WriteError;
        return await gates.GetAsync(job, CancellationToken.None, isPatient: true);
    }

    /// <summary>Gives the numbers of an ended job to the collector, if the environment names one.</summary>
    /// <remarks>A fault is told but changes no exit code, because that is the job's conclusion.</remarks>
    public static async Task SendLastSeriesAsync(GateClient gates, JobId job, CliContext context)
    {
        var settings = new OtlpSettings();
        foreach (var warning in settings.Warnings) context.WriteError(warning);
        if (settings.Endpoint is null) return;
        string? fault;
        try
        {
            var series = (await gates.SeriesAsync(job, CancellationToken.None)).Series;
            var now = new WallTime(context.Time.GetUtcNow().ToUnixTimeMilliseconds());
            using var collector = new OtlpCollector(settings);
            fault = await collector.SendAsync(series, now, CancellationToken.None);
        }
        catch (CliException e)
        {
            fault = $"the gates did not give them: {e.Message}";
        }

        if (fault is not null) context.WriteError($"the last numbers were not sent over OTLP: {fault}");
    }

    /// <summary>The exit code for this job's end.</summary>
    public static ExitCode CodeOf(StatusJson status) => CodeOf(EndedReport.Of(status).Conclusion
        ?? throw new CliException(ExitCode.InternalError, $"job {status.Id} has not ended"));

    public static ExitCode CodeOf(JobConclusion conclusion) => conclusion switch
    {
        JobConclusion.Passed => ExitCode.Ok,
        JobConclusion.Failed => ExitCode.JobFailed,
        JobConclusion.Cancelled => ExitCode.JobCancelled,
        JobConclusion.ThresholdCrossed => ExitCode.ThresholdCrossed,
        JobConclusion.Inconclusive => ExitCode.Inconclusive,
    };

    /// <summary>Shows the result of a job that this command has submitted, and writes its files.</summary>
    public static void ShowResult(
        StatusJson status, JobPlan plan, IReadOnlyList<ReportFile> files, bool isJson, CliContext context)
    {
        var report = EndedReport.Of(status);
        if (isJson)
        {
            context.Out.WriteLine(JsonSerializer.Serialize(report, ApiJson.Indented.ReportJson));
            ReportFile.WriteAll(files, status);
            return;
        }

        ResultView.DrawDetails(status, plan, files.Count, isLoadTold: true, context);
        try
        {
            ReportFile.WriteAll(files, status);
            ResultView.DrawFiles(status, [.. files.Select(file => file.Path)], context);
        }
        finally
        {
            // A file that cannot be written does not cost the conclusion.
            ConclusionText.Draw(report, context);
        }
    }

    /// <summary>Only a job whose id is known can be cancelled. So after a signal, it asks once more.
    /// </summary>
    private async Task<AcceptedJson> FindJobAsync(Func<CancellationToken, Task<AcceptedJson>> submit)
    {
        try
        {
            return await submit(interrupts.Asked);
        }
        catch (InterruptedInDoubtException doubt)
        {
            using var limit = new CancellationTokenSource(LastTryMax, context.Time);
            try
            {
                return await submit(limit.Token);
            }
            catch (Exception e) when (e is OperationCanceledException or CliException)
            {
                throw new InterruptedInDoubtException(doubt.Message, doubt);
            }
        }
    }

    private static async Task LeaveAsync(JobId job, Task following, CancellationTokenSource stop)
    {
        await stop.CancelAsync();
        // The view must have given the terminal back before the message.
        await following.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        throw new CliException(
            ExitCode.JobCancelled,
            $"stopped waiting; job {job} is left alone, because an earlier submission made it. "
            + $"To end it, run 'hyperscale cancel {job}'");
    }

    private async Task CancelAsync(
        JobId job, IProgressView view, Task following, CancellationTokenSource stop)
    {
        view.Note($"cancelling job {job}; press Ctrl-C again to exit at once");
        var deadline = Task.Delay(CancelMax, context.Time, stop.Token);
        var cancelling = gates.CancelAsync(job, stop.Token, isPatient: true);
        interrupts.LastWords = () =>
        {
            if (!cancelling.IsCompleted) context.WriteError(GateClient.CancellationDoubt(job));
        };
        if (await Task.WhenAny(cancelling, deadline) == cancelling) await cancelling;
        if (await Task.WhenAny(following, deadline) == following) return;
        var isStored = cancelling.IsCompletedSuccessfully;
        await stop.CancelAsync();
        if (!isStored) throw new CliException(ExitCode.JobCancelled, GateClient.CancellationDoubt(job));
        throw new CliException(
            ExitCode.JobCancelled,
            $"job {job} is still running {CancelMax.TotalSeconds:0} s after it was cancelled; "
            + $"check it with 'hyperscale status {job}'");
    }
}
