using System.CommandLine;
using System.Text.Json;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Shell.Cli.Client;
using Hyperscale.Det.Shell.Cli.Options;
using Hyperscale.Det.Shell.Cli.Terminal;
using Hyperscale.Det.Shell.Cli.Views;
using Hyperscale.Det.Shell.Node.Json;

namespace Hyperscale.Det.Shell.Cli.Commands.Jobs;

internal static class WatchCommand
{
    public static Command Create(CliContext context, Option<bool> verbose)
    {
        var id = SharedOptions.JobId();
        var gates = SharedOptions.Gates();
        var json = SharedOptions.Json("Print each change as one line of JSON");
        var baseline = new BaselineOptions();
        var command = new DescribedCommand("watch", "Follow one job live until it ends", """
            The exit code says how the job ended. Ctrl-C stops watching; the job keeps running.

            It shows the progress, and waits, retries and silence. --verbose shows every change of the job,
            and all tables of the result.

            Examples:
              hyperscale watch 012-0000000042
              hyperscale watch 012-0000000042 --json | jq -r '.state'
            """)
        {
            id, gates, json,
        };
        baseline.AddTo(command);
        command.SetAction(async (parsed, _) =>
        {
            using var client = parsed.Client(gates, context);
            var shown = context with { IsVerbose = parsed.GetValue(verbose) };
            return await RunAsync(
                parsed.GetValue(id), baseline.Read(parsed), client, parsed.GetValue(json), shown);
        });
        return command;
    }

    private static async Task<int> RunAsync(
        JobId id, BaselineOrder? order, GateClient client, bool isJson, CliContext context)
    {
        using var interrupts = Interrupts.Listen();
        client.OnWait = context.WriteError;
        try
        {
            var plan = JobPlan.Of(await client.GetAsync(id, interrupts.Asked));
            var baseline = await EarlierRun.OpenBaselineAsync(order, null, [], client);
            var view = isJson ? new JsonProgress(context) : ProgressViews.For(plan, false, context);
            client.OnWait = view.Note;
            await view.FollowAsync(client.FollowAsync(id, interrupts.Asked));
            client.OnWait = context.WriteError;
            var ended = await client.GetAsync(id, interrupts.Asked, isPatient: true);
            ended = EarlierRun.Judge(baseline, ended);
            if (!isJson) ResultView.Draw(ended, plan, context);
            else if (baseline is not null)
                context.Out.WriteLine(JsonSerializer.Serialize(ended, ApiJson.Compact.StatusJson));
            return (int)JobFollower.CodeOf(ended);
        }
        catch (OperationCanceledException)
        {
            context.WriteError($"stopped watching; job {id} keeps running");
            return interrupts.CodeOfFirst;
        }
    }
}
