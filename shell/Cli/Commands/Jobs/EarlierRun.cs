using System.Text.Json;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Jobs.JobFile.Json;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results.Baselines;
using Hyperscale.Det.Results.Reports.Json;
using Hyperscale.Det.Shell.Cli.Client;
using Hyperscale.Det.Shell.Cli.Options;
using Hyperscale.Det.Shell.Cli.Reports;
using Hyperscale.Det.Shell.Cli.Terminal;
using Hyperscale.Det.Shell.Node.Json;

namespace Hyperscale.Det.Shell.Cli.Commands.Jobs;

/// <summary>Reads the result of an earlier run from a file or a gate, to compare another with it.</summary>
internal static class EarlierRun
{
    /// <summary>Reads and checks the baseline; null if none was asked for.</summary>
    /// <param name="job">What is about to be submitted; null for a job that has started.</param>
    /// <param name="files">Where the new result will be written.</param>
    /// <exception cref="CliException">The baseline is missing, or the job cannot be compared with
    /// it.</exception>
    public static async Task<Baseline?> OpenBaselineAsync(
        BaselineOrder? order, JobSpec? job, IReadOnlyList<ReportFile> files, GateClient client)
    {
        if (order is null) return null;
        var before = await ReadAsync(order.Run, client, CancellationToken.None);
        var isReplaced = files.Any(file => Path.GetFullPath(file.Path) == Path.GetFullPath(order.Run));
        var fault = isReplaced
            ? "this job would write its result over it; copy it to another place first"
            : Baseline.FaultOf(before, job);
        return fault is null
            ? new Baseline(before, order.Tolerance)
            : throw new CliException(ExitCode.Usage, $"cannot use {order.Run} as the baseline: {fault}");
    }

    /// <param name="run">A report.json, or the id of an ended job.</param>
    /// <exception cref="CliException">It is neither.</exception>
    public static async Task<ReportJson> ReadAsync(
        string run, GateClient client, CancellationToken cancellation)
    {
        if (!File.Exists(run) && JobId.TryParse(run, out var id))
            return (await client.GetAsync(id, cancellation)).Report
                ?? throw new CliException(ExitCode.Usage, $"job {id} has not ended");
        if (Directory.Exists(run))
            throw new CliException(
                ExitCode.Usage, $"{run} is a folder; name a file, such as {Path.Join(run, "report.json")}");
        try
        {
            // The > of Windows PowerShell saves UTF-16.
            var saved = SavedText.ToUtf8(await File.ReadAllBytesAsync(run, cancellation), out var fault)
                ?? throw new JsonException(fault);
            return JsonSerializer.Deserialize(saved.Span, ApiJson.Compact.ReportJson)
                ?? throw new JsonException("it is empty");
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or ArgumentException)
        {
            throw new CliException(
                ExitCode.Usage, $"cannot read {run}: {e.Message}; use a job's id or a report.json");
        }
        catch (JsonException)
        {
            throw new CliException(
                ExitCode.Usage, $"{run} is not a report.json; use one that 'hyperscale run --out' wrote");
        }
    }

    /// <summary>The ended job with the comparison in its report; the same without a baseline.</summary>
    public static StatusJson Judge(Baseline? baseline, StatusJson ended) =>
        baseline is null ? ended : ended with { Report = baseline.Judge(EndedReport.Of(ended)) };
}
