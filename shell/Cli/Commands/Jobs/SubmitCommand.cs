using System.CommandLine;
using System.Text.Json;
using Hyperscale.Det.Results.Baselines;
using Hyperscale.Det.Results.Reports.Json;
using Hyperscale.Det.Shell.Cli.Client;
using Hyperscale.Det.Shell.Cli.JobFiles;
using Hyperscale.Det.Shell.Cli.Options;
using Hyperscale.Det.Shell.Cli.Terminal;
using Hyperscale.Det.Shell.Node.Http;
using Hyperscale.Det.Shell.Node.Json;

namespace Hyperscale.Det.Shell.Cli.Commands.Jobs;

internal static class SubmitCommand
{
    public static Command Create(CliContext context, Option<bool> verbose)
    {
        var file = SharedOptions.JobFile();
        var gates = SharedOptions.Gates();
        var target = SharedOptions.Target();
        var values = new JobValueOptions(changesLoad: true);
        var key = SharedOptions.Key();
        var wait = new Option<bool>("--wait") { Description = "Wait for the job and show its result" };
        var reports = SharedOptions.Reports();
        var baseline = new BaselineOptions();
        var json = SharedOptions.Json("Print the accepted job as JSON; with --wait, the report");
        var command = new DescribedCommand("submit", "Submit a job to a running cluster", """
            Prints the job's id once the cluster has stored the job. With --wait, the exit code says how it
            ended, and Ctrl-C cancels it unless it is a repeat. The result fits on one screen; --verbose shows
            all of it.

            If a gate does not answer, the job is sent to the next one. It is never started twice.

            Examples:
              hyperscale submit job.yaml --target http://127.0.0.1:8080
              hyperscale submit job.yaml --wait --gate http://gate-1:8400 --gate http://gate-2:8400
              id=$(hyperscale submit job.yaml --json | jq -r .id)
            """)
        {
            file, gates, target, key, wait, reports, json,
        };
        values.AddTo(command);
        baseline.AddTo(command);
        NeedWait(command, wait, reports, baseline.Run);
        command.SetAction(async (parsed, _) =>
        {
            var job = LocalJob.Open(parsed.GetRequiredValue(file), values.Read(parsed));
            var spec = job.Read(parsed.GetValue(target), context);
            var order = new Submission(
                job, spec, parsed.GetValue(target), parsed.GetValue(key), parsed.GetValue(json));
            Announce(order.LoadAt(accepted: null), context);
            using var client = parsed.Client(gates, context);
            if (!parsed.GetValue(wait))
                return await Interrupts.RunChangeAsync(
                    cancellation => SubmitAsync(order, client, context, cancellation), context);
            List<ReportFile> files = [.. (parsed.GetValue(reports) ?? []).Select(ReportFile.At)];
            var before = await EarlierRun.OpenBaselineAsync(baseline.Read(parsed), spec, files, client);
            var shown = context with { IsVerbose = parsed.GetValue(verbose) };
            return await WaitAsync(order, files, before, client, shown);
        });
        return command;
    }

    private static void NeedWait(Command command, Option<bool> wait, params Option[] options) =>
        command.Validators.Add(result =>
        {
            foreach (var option in options.Where(option => result.GetResult(option) is { Implicit: false }))
                if (!result.GetValue(wait)) result.AddError($"{option.Name} needs --wait");
        });

    private static async Task SubmitAsync(
        Submission order, GateClient client, CliContext context, CancellationToken cancellation)
    {
        var key = order.Key ?? ClientKeys.OfUser().Next(context.WriteError);
        client.OnWait = context.WriteError;
        await client.SendFilesAsync(order.File.Files, cancellation);
        var marks = SubmissionMarks.Draw(isKeyShared: order.Key is not null);
        var accepted = await client.SubmitAsync(order.File.Bytes, order.Target, key, marks, cancellation);
        accepted = accepted with { Load = LoadJson.Of(order.Spec) };
        Announce(order.LoadAt(accepted), context);
        Submission.TellNotes(accepted, context);
        if (!order.IsJson && order.RepeatOf(accepted) is { } repeat) context.WriteError(repeat.ToLine());
        if (!order.IsJson) context.WriteError($"page: {client.PageOf(accepted.Id)}");
        context.Out.WriteLine(order.IsJson
            ? JsonSerializer.Serialize(accepted, ApiJson.Compact.AcceptedJson)
            : accepted.Id.ToString());
    }

    private static async Task<int> WaitAsync(
        Submission order, IReadOnlyList<ReportFile> files, Baseline? baseline, GateClient client,
        CliContext context)
    {
        using var interrupts = Interrupts.Listen(ExitCode.JobCancelled);
        var follower = new JobFollower(client, interrupts, context);
        var accepted = await follower.SubmitAsync(order.File, order.Target, order.Key, baseline: baseline);
        Announce(order.LoadAt(accepted), context);
        if (!order.IsJson) context.WriteError($"page: {client.PageOf(accepted.Id)}");
        return (int)await order.FinishAsync(accepted, follower, files, baseline, context);
    }

    // The output is the id alone, for scripts.
    private static void Announce(string? load, CliContext context)
    {
        if (load is not null) context.WriteError($"load: {load}");
    }
}
