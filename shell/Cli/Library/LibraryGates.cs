using System.Runtime.CompilerServices;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results.Baselines;
using Hyperscale.Det.Shell.Cli.Client;
using Hyperscale.Det.Shell.Cli.Commands.Jobs;
using Hyperscale.Det.Shell.Cli.Options;
using Hyperscale.Det.Shell.Cli.Terminal;
using Hyperscale.Det.Shell.Cli.Views;
using Hyperscale.Det.Shell.Io.Config;
using Hyperscale.Det.Shell.Node.Http;
using Hyperscale.Det.Shell.Node.Json;
using Hyperscale.Det.Testing;

namespace Hyperscale.Det.Shell.Cli.Library;

/// <summary>The command line's client, with the types and errors of the package.</summary>
internal sealed class LibraryGates : IGates
{
    private readonly GateClient _client;
    private readonly CliContext _context;

    public LibraryGates(GateClient client, CliContext context) =>
        (_client, _context, client.OnWait, client.Words) =
            (client, context, context.WriteError, context.Words);

    /// <exception cref="ArgumentException">A part of the address cannot be used.</exception>
    public static GateClient ClientOf(ClusterAddress cluster)
    {
        if (cluster.Gates.Count == 0) throw new ArgumentException("the cluster needs the URL of a gate");
        try
        {
            return new GateClient(
                [.. cluster.Gates.Select(url => SharedOptions.GateOf("Gates", url))], TimeProvider.System,
                GateTrust.Of(cluster.CaFile, LibraryWords.Instance), CliContext.TokenOf(cluster.Token));
        }
        catch (Exception e) when (e is CliException or ConfigException)
        {
            throw new ArgumentException(e is ConfigException ? $"CaFile: {e.Message}" : e.Message);
        }
    }

    public Task<AcceptedJob> SubmitAsync(JobSource job, JobOptions options, CancellationToken cancellation) =>
        LibraryCall.RunAsync(
            async () =>
            {
                var read = LibraryJob.Read(job, options, _context);
                await _client.SendFilesAsync(read.File.Files, cancellation);
                var accepted = await SubmitAsync(read, baseline: null, cancellation);
                return new AcceptedJob
                {
                    Id = accepted.Id.ToString(),
                    IsRepeat = read.RepeatOf(accepted) is not null,
                    Page = _client.PageOf(accepted.Id),
                };
            },
            cancellation);

    public async IAsyncEnumerable<JobProgress> WatchAsync(
        string jobId, [EnumeratorCancellation] CancellationToken cancellation)
    {
        var statuses = _client.FollowAsync(IdOf(jobId), cancellation).GetAsyncEnumerator(cancellation);
        await using (statuses.ConfigureAwait(false))
        {
            while (await LibraryCall.RunAsync(() => statuses.MoveNextAsync().AsTask(), cancellation)
                .ConfigureAwait(false))
                yield return LibraryResults.ProgressOf(statuses.Current);
        }
    }

    public Task<JobResult> GetResultAsync(string jobId, CancellationToken cancellation) =>
        LibraryCall.RunAsync(
            async () =>
            {
                var ended = await WaitAsync(IdOf(jobId), new SilentProgress(_context), cancellation);
                return LibraryResults.Of(ended, JobPlan.Of(ended), []);
            },
            cancellation);

    public Task<JobList> ListAsync(JobQuery query, CancellationToken cancellation) => LibraryCall.RunAsync(
        async () => LibraryResults.Of(await _client.ListAsync(
            query.Limit, new(query.Name, (Det.Results.JobState?)query.State, query.Owner), cancellation)),
        cancellation);

    public Task<JobProgress> CancelAsync(string jobId, CancellationToken cancellation) =>
        LibraryCall.RunAsync(
            async () =>
            {
                var cancelled = await _client.CancelAsync(IdOf(jobId), cancellation);
                var load = new CancelledLoad(_client, _context.Time);
                return LibraryResults.ProgressOf(await load.WaitForStopAsync(cancelled, cancellation));
            },
            cancellation);

    /// <summary>Submits a job, waits for its end and writes its reports.</summary>
    /// <param name="cancellation">Also cancels the job.</param>
    /// <param name="clusterEnd">After it, nobody is left to cancel the job.</param>
    public async Task<JobResult> RunAsync(
        Submission job, BaselineOrder? order, ReportFile[] reports, CancellationToken cancellation,
        CancellationToken clusterEnd)
    {
        var baseline = await OpenAsync(order, job).WaitAsync(cancellation);
        await _client.SendFilesAsync(job.File.Files, cancellation);
        cancellation.ThrowIfCancellationRequested();
        // Only a job whose id is known can be cancelled, so a submission gets some time to finish.
        using var late = CancellationTokenSource.CreateLinkedTokenSource(clusterEnd);
        using var onCancel = cancellation.Register(() => late.CancelAfter(JobFollower.CancelMax));
        var accepted = await SubmitAsync(job, baseline, late.Token);
        _context.Out.WriteLine($"page: {_client.PageOf(accepted.Id)}");
        var plan = JobPlan.Of(job.Spec);
        try
        {
            var progress = new LogProgress(plan, _context);
            return await FinishAsync(await WaitAsync(accepted.Id, progress, cancellation));
        }
        // Whoever has made the job of a repeat may still wait for it.
        catch (OperationCanceledException) when (job.RepeatOf(accepted) is null)
        {
            var result = await FinishAsync(await EndAsync(accepted.Id, late.Token));
            throw new OperationCanceledException($"the test was cancelled\n{result}");
        }

        async Task<JobResult> FinishAsync(StatusJson ended)
        {
            var judged = job.Judge(ended, accepted, baseline);
            var result = LibraryResults.Of(judged, plan, reports, job.File.Warnings);
            _context.Out.WriteLine(result.ToString());
            foreach (var caveat in ended.Report?.Caveats ?? []) _context.WriteError(caveat);
            if (job.HasOwnCluster) await JobFollower.SendLastSeriesAsync(_client, accepted.Id, _context);
            return result;
        }
    }

    public void Dispose() => _client.Dispose();

    private static JobId IdOf(string jobId) => JobId.TryParse(jobId, out var id)
        ? id
        : throw new ArgumentException(
            $"'{jobId}' is not a job id; use one such as 012-0000000042", nameof(jobId));

    private async Task<Baseline?> OpenAsync(BaselineOrder? order, Submission job)
    {
        try
        {
            return await EarlierRun.OpenBaselineAsync(order, job.Spec, [], _client);
        }
        catch (CliException e) when (e is { Code: ExitCode.Usage, Problem: null })
        {
            throw new InvalidJobException(e.Messages);
        }
    }

    private async Task<AcceptedJson> SubmitAsync(
        Submission job, Baseline? baseline, CancellationToken cancellation)
    {
        var key = job.Key ?? ClientKeys.OfNewClient();
        try
        {
            var marks = SubmissionMarks.Draw(isKeyShared: job.Key is not null, baseline?.Datacenters);
            var accepted = await _client.SubmitAsync(job.File.Bytes, job.Target, key, marks, cancellation);
            Submission.TellNotes(accepted, _context);
            return accepted;
        }
        catch (CliException e)
        {
            throw LibraryCall.ErrorOf(e, key.Text);
        }
    }

    private async Task<StatusJson> WaitAsync(JobId job, IProgressView view, CancellationToken cancellation)
    {
        await view.FollowAsync(_client.FollowAsync(job, cancellation));
        return await _client.GetAsync(job, cancellation, isPatient: true);
    }

    private async Task<StatusJson> EndAsync(JobId job, CancellationToken late)
    {
        try
        {
            await _client.CancelAsync(job, late, isPatient: true);
            return await WaitAsync(job, new SilentProgress(_context), late);
        }
        catch (Exception e)
            when (e is OperationCanceledException or CliException { Code: ExitCode.Unreachable })
        {
            throw new OutcomeUnknownException(
                $"the test was cancelled, but job {job} or its after steps did not end in time; on a real "
                + "cluster, cancel it again",
                key: null);
        }
    }
}
