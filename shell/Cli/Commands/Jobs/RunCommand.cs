using System.CommandLine;
using Hyperscale.Det.Decisions.IdempotentSubmissions;
using Hyperscale.Det.Shell.Cli.JobFiles;
using Hyperscale.Det.Shell.Cli.Options;
using Hyperscale.Det.Shell.Cli.Terminal;
using Hyperscale.Det.Shell.Cli.Views;

namespace Hyperscale.Det.Shell.Cli.Commands.Jobs;

internal static class RunCommand
{
    private const string More = """
        Without --gate it starts a cluster in this process for this job only. The options from --gates to
        --http describe that cluster. If the job needs more datacenters, workers or cores than the
        defaults, it gets up to 8 of each. With --target builtin, or 'target: builtin' in the job, the
        command also starts a small HTTP server as the target.

        Ctrl-C cancels the job; a second Ctrl-C exits at once. The exit code says how the job ended.

        The result fits on one screen. Its rate/s is the number of requests divided by the time in which
        load was made. --verbose shows every change of the job, all tables, and the log of the cluster.

        Examples:
          hyperscale run job.yaml
          hyperscale run http://127.0.0.1:8080/products --rate 50 --duration 30s -H 'Accept: text/html'
          hyperscale run job.yaml --target http://127.0.0.1:8080 --workers 4 --out results
          hyperscale run job.yaml --gate http://gate-1:8400 --gate http://gate-2:8400
          hyperscale run job.yaml --baseline good/report.json --tolerance 20%
          hyperscale run job.yaml --report report.html --report summary.md
          hyperscale run job.yaml --json | jq .totals.p95Ms
        """;

    public static Command Create(CliContext context, Option<bool> verbose)
    {
        var (file, url) = (SharedOptions.JobFile(), new UrlJobOptions());
        file.Description += "; or one URL to send GET requests to, with the threshold errorRate < 0.01";
        var target = SharedOptions.Target();
        var (variables, scale) = (SharedOptions.Variables(), SharedOptions.Scale());
        var key = SharedOptions.Key();
        var (outDirectory, reports) = (OutDirectory(), SharedOptions.Reports());
        var json = SharedOptions.Json("Print only the report, as JSON");
        var (baseline, cluster) = (new BaselineOptions(), new JobCluster());
        var command = new DescribedCommand("run", "Run one job from start to end and show its result", More)
        {
            file, target, variables, scale, key, outDirectory, reports, json,
        };
        url.AddTo(command);
        baseline.AddTo(command);
        cluster.AddTo(command);
        command.SetAction((parsed, _) => RunAsync(
            new Order(
                url.JobOf(parsed.GetRequiredValue(file), parsed, parsed.GetValue(scale)) ?? LocalJob.Open(
                    parsed.GetRequiredValue(file), parsed.GetValue(variables), parsed.GetValue(scale)),
                parsed.GetValue(target),
                parsed.GetValue(key),
                [Path.Combine(parsed.GetRequiredValue(outDirectory), ReportFile.Name),
                    .. parsed.GetValue(reports) ?? []],
                baseline.Read(parsed),
                parsed.GetValue(json)),
            cluster, parsed, context with { IsVerbose = parsed.GetValue(verbose) }));
        return command;
    }

    private static Option<string> OutDirectory() => new("--out")
    {
        HelpName = "DIR",
        Description = $"Directory for {ReportFile.Name}; created if it does not exist",
        DefaultValueFactory = _ => ".",
    };

    private static async Task<int> RunAsync(
        Order order, JobCluster cluster, ParseResult parsed, CliContext context)
    {
        using var interrupts = Interrupts.Listen(ExitCode.JobCancelled);
        // The job is checked with its target's URL, so the target starts first.
        await using var target = await cluster.StartTargetAsync(parsed, order.File, order.Target);
        var url = target?.Url ?? order.Target;
        var spec = order.File.Read(url, context);
        var job = new Submission(order.File, spec, url, order.Key, order.IsJson)
        {
            IsTestTarget = target is not null,
            HasOwnCluster = cluster.GatesOf(parsed) is null,
        };
        Announce(job.LoadAt(accepted: null), context);
        List<ReportFile> files = [.. order.Reports.Select(ReportFile.At)];
        var use = new JobCluster.Use(spec, url, order.IsJson, interrupts, context)
        {
            IsBrief = !context.IsVerbose,
        };
        return await cluster.UseAsync(parsed, use, async client =>
        {
            var baseline = await EarlierRun.OpenBaselineAsync(order.Baseline, spec, files, client);
            var follower = new JobFollower(client, interrupts, context);
            var accepted = await follower.SubmitAsync(job.File, job.Target, job.Key, baseline: baseline);
            Announce(job.LoadAt(accepted), context);
            var code = await job.FinishAsync(accepted, follower, files, baseline, context);
            await JobFollower.SendLastSeriesAsync(client, accepted.Id, context);
            return (int)code;
        });
    }

    private static void Announce(string? load, CliContext context)
    {
        if (load is not null)
            context.Out.WriteLine(context.IsVerbose ? $"load: {load}" : BriefResult.LoadLine(load));
    }

    private sealed record Order(
        LocalJob File,
        string? Target,
        IdempotencyKey? Key,
        IReadOnlyList<string> Reports,
        BaselineOrder? Baseline,
        bool IsJson);
}
