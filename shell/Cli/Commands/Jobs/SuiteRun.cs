using System.Text.Json;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Jobs.Targets;
using Hyperscale.Det.Shell.Cli.JobFiles;
using Hyperscale.Det.Shell.Cli.Options;
using Hyperscale.Det.Shell.Cli.Reports;
using Hyperscale.Det.Shell.Cli.Terminal;
using Hyperscale.Det.Shell.Node.Json;

namespace Hyperscale.Det.Shell.Cli.Commands.Jobs;

/// <summary>Runs several jobs one after another, so that none changes the numbers of another.</summary>
/// <param name="folder">Gets a folder with the report of each job.</param>
/// <param name="reports">JUnit and Markdown have all jobs. Other formats get a file for each.</param>
internal sealed class SuiteRun(JobRun run, string folder, IReadOnlyList<string> reports)
{
    private readonly HashSet<string> _labels = new(StringComparer.OrdinalIgnoreCase);

    public async Task<ExitCode> RunAsync(List<LocalJob> jobs)
    {
        if (run.Key is not null || run.Baseline is not null)
            throw new CliException(
                ExitCode.Usage, "--idempotency-key and --baseline are about one job; name only that job");

        var specs = CheckAll(jobs);
        foreach (var path in reports) ReportFile.At(path);
        var results = new List<SuiteResult>();
        foreach (var (job, spec) in jobs.Zip(specs))
        {
            var unstarted = new SuiteResult(spec.Name, ExitCode.JobCancelled) { File = job.Name };
            results.Add(run.Interrupts.Asked.IsCancellationRequested
                ? unstarted with { Fault = "interrupted before its start" }
                : await RunAsync(job, unstarted, $"{results.Count + 1} of {jobs.Count}"));
        }

        Show(results);
        foreach (var path in reports)
            if (FindFormatOfAll(path) is { } format) ReportFile.Write(path, format(results));
        return JobSuite.FindWorst(results.Select(result => result.Code));
    }

    private static Func<IReadOnlyList<SuiteResult>, string>? FindFormatOfAll(string path) =>
        Path.GetExtension(path).ToUpperInvariant() switch
        {
            ".XML" => JUnitReport.Write,
            ".MD" => SuiteSummary.WriteMarkdown,
            _ => null,
        };

    /// <summary>A mistake in the last job should not show only after an hour.</summary>
    private List<JobSpec> CheckAll(List<LocalJob> jobs)
    {
        var (specs, messages) = (new List<JobSpec>(), new List<string>());
        foreach (var job in jobs)
        {
            var faults = new List<JobFault>();
            var startsTarget = run.Cluster.GatesOf(run.Parsed) is null && job.AsksForBuiltIn(run.Target);
            var spec = startsTarget
                ? job.Check(JobTarget.BuiltIn, faults, [])
                : job.Parse(run.Target, faults, []);
            if (spec is not null) specs.Add(spec);
            messages.AddRange(faults.Select(fault => job.Told(fault.Path, fault.Message)));
        }

        return messages.Count == 0 ? specs : throw new CliException(ExitCode.Usage, [.. messages.Distinct()]);
    }

    private async Task<SuiteResult> RunAsync(LocalJob job, SuiteResult result, string position)
    {
        var label = FindLabel(job);
        var own = reports.Where(path => FindFormatOfAll(path) is null)
            .Select(path => $"{Path.ChangeExtension(path, null)}-{label}{Path.GetExtension(path)}")
            .Prepend(Path.Combine(folder, label, ReportFile.Name));
        var single = run with
        {
            Log = run.Log is null ? null : run.Log with { Job = result.Name },
            // The reports are printed together, as one list.
            Context = run.IsJson ? run.Context with { Out = TextWriter.Null } : run.Context,
        };
        single.Context.Out.WriteLine(Figures.Clean($"== {job.Name} ({position})"));
        try
        {
            var code = await single.RunAsync(job, own, status => result = result with { Status = status });
            return result with { Code = code };
        }
        catch (CliException e)
        {
            foreach (var message in e.Messages) run.Context.WriteError(message);
            return result with { Code = e.Code, Fault = e.Message };
        }
        finally
        {
            single.Context.Out.WriteLine();
        }
    }

    private string FindLabel(LocalJob job)
    {
        var name = Path.GetFileNameWithoutExtension(job.Name);
        var label = name;
        for (var number = 2; !_labels.Add(label); number++) label = $"{name}-{number}";
        return label;
    }

    private void Show(List<SuiteResult> results)
    {
        if (!run.IsJson)
        {
            foreach (var line in SuiteSummary.ListLines(results)) run.Context.Out.WriteLine(line);
            return;
        }

        var ended = results.Select(result => result.Status).OfType<StatusJson>();
        var all = ended.Select(EndedReport.Of).ToList();
        run.Context.Out.WriteLine(JsonSerializer.Serialize(all, ApiJson.Indented.ListReportJson));
    }
}
