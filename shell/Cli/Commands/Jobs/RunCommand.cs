using System.CommandLine;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Shell.Cli.JobFiles;
using Hyperscale.Det.Shell.Cli.Options;
using Hyperscale.Det.Shell.Cli.Terminal;

namespace Hyperscale.Det.Shell.Cli.Commands.Jobs;

internal static class RunCommand
{
    private const string More = """
        Without --gate it starts a cluster in this process for this job only. The options from --gates to
        --http describe that cluster. If the job needs more datacenters, workers or cores than the
        defaults, it gets up to 8 of each. With --target builtin, or 'target: builtin' in the job, the
        command also starts a small HTTP server as the target.

        Ctrl-C cancels the job; a second Ctrl-C exits at once. The exit code says how the job ended.

        Several jobs run one after another, once all of them are valid. They get one summary, one JUnit
        file and the worst exit code.

        The result fits on one screen. Its rate/s is the number of requests divided by the time in which
        load was made. --verbose shows every change of the job, all tables, and the log of the cluster.

        Examples:
          hyperscale run job.yaml
          hyperscale run http://127.0.0.1:8080/products --rate 50 --duration 30s -H 'Accept: text/html'
          hyperscale run job.yaml --target http://127.0.0.1:8080 --workers 4 --out results
          hyperscale run jobs/*.yaml --env staging.env --report junit.xml --failures failed.jsonl
          hyperscale run job.yaml --gate http://gate-1:8400 --gate http://gate-2:8400
          hyperscale run job.yaml --baseline good/report.json --tolerance 20%
          hyperscale run job.yaml --report report.html --report summary.md
          hyperscale run job.yaml --json | jq .totals.p95Ms
        """;

    public static Command Create(CliContext context, Option<bool> verbose)
    {
        var (files, url) = (SharedOptions.JobFiles(), new UrlJobOptions());
        files.Description += "; or one URL to send GET requests to, with the threshold errorRate < 0.01";
        var (target, key) = (SharedOptions.Target(), SharedOptions.Key());
        var (outDirectory, reports) = (OutDirectory(), SharedOptions.Reports());
        var json = SharedOptions.Json("Print only the report, as JSON");
        var (values, log) = (new JobValueOptions(changesLoad: true), new RequestLogOptions());
        var (baseline, cluster) = (new BaselineOptions(), new JobCluster());
        var command = new DescribedCommand("run", "Run jobs from start to end and show their results", More)
        {
            files, target, key, outDirectory, reports, json,
        };
        values.AddTo(command);
        log.AddTo(command);
        url.AddTo(command);
        baseline.AddTo(command);
        cluster.AddTo(command);
        command.SetAction(async (parsed, _) =>
        {
            var named = parsed.GetRequiredValue(files);
            var jobs = Open(named, url, parsed, values.Read(parsed));
            using var interrupts = Interrupts.Listen(ExitCode.JobCancelled);
            using var requests = log.Open(parsed, context);
            var run = new JobRun(
                cluster, parsed, interrupts, context with { IsVerbose = parsed.GetValue(verbose) })
            {
                Target = parsed.GetValue(target),
                Key = parsed.GetValue(key),
                Baseline = baseline.Read(parsed),
                IsJson = parsed.GetValue(json),
                Log = requests?.Order,
            };
            var (folder, wanted) = (parsed.GetRequiredValue(outDirectory), parsed.GetValue(reports) ?? []);
            try
            {
                return (int)await (jobs is [var only] && named.Length == 1
                    ? run.RunAsync(only, [Path.Combine(folder, ReportFile.Name), .. wanted])
                    : new SuiteRun(run, folder, wanted).RunAsync(jobs));
            }
            finally
            {
                if (run.Started.Count > 0) requests?.Join(ListUnlogged(run.Started));
            }
        });
        return command;
    }

    private static List<LocalJob> Open(
        string[] named, UrlJobOptions url, ParseResult parsed, JobChanges changes)
    {
        if (url.JobOf(named[0], parsed, changes) is not { } ofUrl) return JobSuite.Open(named, changes);

        return named.Length == 1
            ? [ofUrl]
            : throw new CliException(ExitCode.Usage, $"unexpected '{named[1]}'; name one URL, or job files");
    }

    private static IEnumerable<string> ListUnlogged(IEnumerable<JobSpec> jobs) => jobs
        .SelectMany(job => job.Workflows)
        .Where(workflow => workflow.MakesLoad && workflow.Kind != WorkflowKind.Http)
        .Select(workflow => workflow.Name).Distinct();

    private static Option<string> OutDirectory() => new("--out")
    {
        HelpName = "DIR",
        Description = $"Directory for {ReportFile.Name}; created if it does not exist",
        DefaultValueFactory = _ => ".",
    };
}
