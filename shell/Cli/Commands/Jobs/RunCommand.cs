using System.CommandLine;
using System.Net;
using Hyperscale.Det.Idempotency;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Shell.Cli.Commands.Authoring;
using Hyperscale.Det.Shell.Cli.Options;
using Hyperscale.Det.Shell.Cli.Views;
using Hyperscale.Det.Shell.Client;
using Hyperscale.Det.Shell.JobFiles;
using Hyperscale.Det.Shell.Reports;
using Hyperscale.Det.Shell.Serving;
using Hyperscale.Det.Shell.Target;
using Hyperscale.Det.Shell.Terminal;

namespace Hyperscale.Det.Shell.Cli.Commands.Jobs;

internal static class RunCommand
{
    private static readonly IPEndPoint AnyPort = new(IPAddress.Loopback, 0);

    public static Command Create(CliContext context, Option<bool> verbose)
    {
        var file = SharedOptions.JobFile();
        var gates = SharedOptions.GatesOrNone();
        var target = SharedOptions.Target();
        var key = SharedOptions.Key();
        var outDirectory = OutDirectory();
        var reports = SharedOptions.Reports();
        var json = SharedOptions.Json("Print only the report, as JSON");
        var shape = new ClusterOptions(AnyPort);
        var command = new DescribedCommand("run", "Run one job from start to end and show its result", """
            Without --gate it starts a cluster in this process for this job only. The options from --gates to
            --http describe that cluster. If the job needs more datacenters, workers or cores than the
            defaults, it gets up to 8 of each. If the job uses ${TARGET} and there is no --target, the command
            also starts a small HTTP server as the target.

            Ctrl-C cancels the job; a second Ctrl-C exits at once. The exit code says how the job ended.

            In the result, rate/s is the number of requests divided by the time in which load was made.

            Examples:
              hyperscale run shell/examples/http.json
              hyperscale run job.yaml --target http://127.0.0.1:8080 --workers 4 --out results
              hyperscale run job.yaml --gate http://gate-1:8400 --gate http://gate-2:8400
              hyperscale run job.yaml --json | jq .totals.p95Ms
            """)
        {
            file, gates, target, key, outDirectory, reports, json,
        };
        foreach (var option in shape.All) command.Add(option);
        command.Validators.Add(result =>
        {
            if (result.GetResult(gates) is not { Implicit: false }) return;
            foreach (var given in shape.All.Where(option => result.GetResult(option) is { Implicit: false }))
                result.AddError($"{given.Name} cannot be used with --gate, which uses a running cluster");
        });
        command.SetAction((parsed, _) => RunAsync(
            new Order(
                LocalJob.Open(parsed.GetRequiredValue(file)),
                parsed.GetValue(target),
                parsed.GetValue(key), parsed.GetValue(SharedOptions.Authority),
                [Path.Combine(parsed.GetRequiredValue(outDirectory), ReportFile.Name),
                    .. parsed.GetValue(reports) ?? []],
                parsed.GetValue(json)),
            parsed.GetValue(gates) is { Length: > 0 } named ? named : null,
            job => shape.ReadFor(job, parsed),
            context with { IsVerbose = parsed.GetValue(verbose) }));
        return command;
    }

    private static Option<string> OutDirectory() => new("--out")
    {
        HelpName = "DIR",
        Description = $"Directory for {ReportFile.Name}; created if it does not exist",
        DefaultValueFactory = _ => ".",
    };

    private static async Task<int> RunAsync(
        Order order, Uri[]? gates, Func<JobSpec, ClusterShape> shape, CliContext context)
    {
        using var interrupts = Interrupts.Listen(ExitCode.JobCancelled);
        // The job is checked with its target's URL, so the target starts first.
        var isTargetOurs = gates is null && order.Target is null && order.File.NeedsTarget;
        await using var target = isTargetOurs ? await TargetCommand.StartAsync(TargetOptions.Default) : null;
        order = order with { Target = order.Target ?? target?.Url };
        var spec = order.File.Read(order.Target, context);
        var plan = JobPlan.Of(spec);
        if (!order.IsJson && TargetLoad.Of(spec) is { } load) context.Out.WriteLine($"load: {load.Text}");
        List<ReportFile> reports = [.. order.Reports.Select(ReportFile.At)];
        if (gates is not null)
        {
            using var theirs = new GateClient(
                gates, context.Time, GateTrust.Of(order.Authority), context.Token);
            var submitted = new JobFollower(theirs, interrupts, context);
            return await FollowAsync(order, plan, reports, submitted, context);
        }

        // Log lines would break the progress table on the screen.
        using var logs = NodeLogging.Create(context.IsVerbose, LogLevel.Critical);
        await using var cluster = await StartAsync(shape(spec), logs, interrupts, order, context);
        interrupts.AtOnce(cluster.DropData);
        using var client = new GateClient(cluster.Gates, context.Time);
        var follower = new JobFollower(client, interrupts, context);
        var following = FollowAsync(order, plan, reports, follower, context);
        // If a node of this process fails, the run fails with the node's error.
        await await Task.WhenAny(following, cluster.Failure);
        return await following;
    }

    private static async Task<ServedCluster> StartAsync(
        ClusterShape shape, ILoggerFactory logs, Interrupts interrupts, Order order, CliContext context)
    {
        try
        {
            var cluster = await ServedCluster.StartAsync(
                shape, logs.CreateLogger("hyperscale"), interrupts.Asked);
            if (order.IsJson) return cluster;
            context.Out.WriteLine(
                $"cluster: {shape}, ready in {Figures.Rate(cluster.ReadyAfter.TotalSeconds)} s, "
                + $"first gate {GateClient.Name(cluster.Gates[0])}");
            if (order.Target is { } url) context.Out.WriteLine($"target: {url}");
            return cluster;
        }
        catch (OperationCanceledException)
        {
            throw new CliException(ExitCode.JobCancelled, "interrupted before the job was submitted");
        }
    }

    private static async Task<int> FollowAsync(
        Order order, JobPlan plan, IReadOnlyList<ReportFile> files, JobFollower follower, CliContext context)
    {
        var accepted = await follower.SubmitAsync(order.File, order.Target, order.Key);
        var view = context.IsVerbose && !order.IsJson
            ? new PlainProgress(plan, context)
            : ProgressViews.For(plan, order.IsJson, context);
        var ended = await follower.FollowAsync(accepted.Id, view);
        var report = EndedReport.Of(ended);
        if (order.IsJson) JobFollower.ShowResult(ended, plan, isJson: true, context);
        else ResultView.DrawDetails(ended, report, plan, context);
        foreach (var file in files) file.Write(ended);
        if (!order.IsJson)
        {
            foreach (var file in files) context.Out.WriteLine($"report: {file.Path}");
            ConclusionText.Draw(report, context);
        }

        return (int)JobFollower.CodeOf(ended);
    }

    private sealed record Order(
        LocalJob File,
        string? Target,
        IdempotencyKey? Key,
        string? Authority,
        IReadOnlyList<string> Reports,
        bool IsJson);
}
