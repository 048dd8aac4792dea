using System.Security.Cryptography;
using System.Text.RegularExpressions;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Shell.Cli.Client;
using Hyperscale.Det.Shell.Cli.Options;
using Hyperscale.Det.Testing;

namespace Hyperscale.Det.Shell.Cli.Library;

/// <summary>Runs a job for a test, as <c>run</c> does for a terminal. The package finds this class by its
/// name.</summary>
/// <param name="path">Of this program's assembly.</param>
internal sealed partial class LibraryProgram(string path) : IProgram
{
    public IGates Connect(ClusterAddress cluster, ILogger? logger) =>
        new LibraryGates(LibraryGates.ClientOf(cluster), LoggerWriter.ContextOf(logger));

    public Task<JobResult> RunAsync(JobSource job, RunOptions options, CancellationToken cancellation) =>
        LibraryCall.RunAsync(() => RunOnClusterAsync(job, options, cancellation), cancellation);

    private async Task<JobResult> RunOnClusterAsync(
        JobSource source, RunOptions options, CancellationToken cancellation)
    {
        var (context, baseline) = (LoggerWriter.ContextOf(options.Logger), BaselineOf(options));
        var job = LibraryJob.Read(source, options, context);
        var reports = ReportsOf(job.Spec.Name, options.ReportFolder);
        if (options.Cluster is { } address)
        {
            using var theirs = new LibraryGates(LibraryGates.ClientOf(address), context);
            return await theirs.RunAsync(job, baseline, reports, cancellation, CancellationToken.None);
        }

        await using var cluster = new ClusterProcess(path, job.Spec, job.File.SecretSources);
        return await cluster.UseAsync(
            async (gate, end) =>
            {
                using var either = CancellationTokenSource.CreateLinkedTokenSource(cancellation, end);
                using var own = new LibraryGates(new GateClient([gate], context.Time), context);
                return await own.RunAsync(
                    job with { HasOwnCluster = true }, baseline, reports, either.Token, end);
            },
            cancellation);
    }

    private static BaselineOrder? BaselineOf(RunOptions options) => options switch
    {
        { TolerancePercent: double.NaN or < 0 or > BaselineOptions.PercentMax } =>
            throw new ArgumentException(
                $"TolerancePercent is {options.TolerancePercent}; use 0 to {BaselineOptions.PercentMax}"),
        { Baseline: { } run, Cluster: null } when JobId.TryParse(run, out _) => throw new ArgumentException(
            $"Baseline is the id {run}, but an embedded cluster has no earlier jobs; use a JSON report"),
        { Baseline: { } run } =>
            new(run, ((decimal?)options.TolerancePercent ?? BaselineOptions.UsualPercent) / 100m),
        { TolerancePercent: not null } => throw new ArgumentException("TolerancePercent needs a Baseline"),
        _ => null,
    };

    // Tests of one job run side by side, and embedded clusters give out the same ids.
    private static ReportFile[] ReportsOf(string name, string? folder)
    {
        var stem = Path.GetFullPath(Path.Combine(
            folder ?? Path.Combine(AppContext.BaseDirectory, "hyperscale-reports"),
            $"{NotForFiles().Replace(name, "-")}-{DateTime.UtcNow:yyyyMMdd-HHmmss}-"
            + RandomNumberGenerator.GetHexString(6, lowercase: true)));
        return [ReportFile.At($"{stem}.html"), ReportFile.At($"{stem}.json")];
    }

    [GeneratedRegex("[^A-Za-z0-9_]+")]
    private static partial Regex NotForFiles();
}
