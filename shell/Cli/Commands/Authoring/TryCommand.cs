using System.CommandLine;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Jobs.Scenarios;
using Hyperscale.Det.Protocol.JobCodec;
using Hyperscale.Det.Results;
using Hyperscale.Det.Shell.Cli.JobFiles;
using Hyperscale.Det.Shell.Cli.Options;
using Hyperscale.Det.Shell.Cli.Reports;
using Hyperscale.Det.Shell.Cli.Terminal;
using Hyperscale.Det.Shell.Cli.TestTarget;
using Hyperscale.Det.Shell.Cli.Views;
using Hyperscale.Det.Shell.Load.Generator;
using Hyperscale.Det.Shell.Workloads;

namespace Hyperscale.Det.Shell.Cli.Commands.Authoring;

internal static class TryCommand
{
    public static Command Create(CliContext context, Option<bool> verbose)
    {
        var file = SharedOptions.JobFile();
        var target = SharedOptions.Target();
        var values = new JobValueOptions(changesLoad: false);
        var only = new Option<string?>("--workflow")
        {
            HelpName = "NAME",
            Description = "Try only this workflow [default: all of kind http]",
        };
        var noThink = new Option<bool>("--no-think") { Description = "Do not wait between steps" };
        var command = new DescribedCommand("try", "Send a job's requests once and show each step", """
            One user goes once through the steps of each workflow of kind http, with the code that makes the
            load, and without a cluster. The command prints one line for each step. For a step that fails, it
            prints the request, the response, each check and a curl command. --verbose prints every request
            and response in full, and what was extracted. The job's before steps come first, and its after
            steps last.

            The output has passwords and cookies as they were sent; only secret variables are shown as ***.
            The exit code is 6 if a step or its assets failed; a page may lack one image. With --target
            builtin, or 'target: builtin' in the job, the command starts a small HTTP server as the target.

            Examples:
              hyperscale try job.yaml
              hyperscale try job.yaml --target http://127.0.0.1:8080 --workflow checkout --no-think
            """)
        {
            file, target, only, noThink,
        };
        var log = new RequestLogOptions();
        values.AddTo(command);
        log.AddTo(command);
        command.SetAction(async (parsed, _) =>
        {
            var job = LocalJob.Open(parsed.GetRequiredValue(file), values.Read(parsed));
            using var requests = log.Open(parsed, context);
            var order = new Order(
                parsed.GetValue(target), parsed.GetValue(only), !parsed.GetValue(noThink),
                    parsed.GetValue(verbose));
            return await RunAsync(order with { Log = requests }, job, context);
        });
        return command;
    }

    private static async Task<int> RunAsync(Order order, LocalJob file, CliContext context)
    {
        using var interrupts = Interrupts.Listen(ExitCode.JobCancelled);
        var isTargetOurs = file.AsksForBuiltIn(order.Target);
        await using var target = isTargetOurs ? await TargetCommand.StartAsync(TargetOptions.Default) : null;
        var spec = file.Read(target?.Url ?? order.Target, context);
        var chosen = Chosen(spec, order.Workflow);
        if (target is not null) context.Out.WriteLine($"target: {target.Url}, started for this try");
        using var files = new GatheredFiles(file);
        var failed = await TryJobAsync(
            spec, chosen, order with { Folder = files.Folder }, context, interrupts.Asked);
        order.Log?.Join(unlogged: []);
        context.Out.WriteLine(
            (failed == 0 ? "passed: no step failed" : $"failed: {Figures.Counted(failed, "step")} failed")
            + (isTargetOurs ? "; this was the built-in test target" : ""));
        return (int)(failed == 0 ? ExitCode.Ok : ExitCode.ThresholdCrossed);
    }

    /// <returns>How many steps failed.</returns>
    private static async Task<int> TryJobAsync(
        JobSpec spec, List<int> chosen, Order order, CliContext context, CancellationToken interrupted)
    {
        if (spec.Before is { } before)
        {
            var once = new BeforeAfterIteration(before.Scenario!);
            var failedBefore = await TryAsync(before, 0, order, context, interrupted, once);
            if (failedBefore > 0) return failedBefore;
            spec = spec with { Given = once.Values };
        }

        var failed = 0;
        foreach (var index in chosen)
        {
            var workflow = SharedValues.WorkflowOf(spec, index);
            if (workflow.Kind != WorkflowKind.Http)
                context.WriteError($"workflow '{workflow.Name}' is not tried: it runs a program");
            else failed += await TryAsync(workflow, index, order, context, interrupted);
        }

        if (spec.After is { } after)
            failed += await TryAsync(after with { Given = spec.Given }, 0, order, context, interrupted);
        return failed;
    }

    /// <summary>The workflows to try, each after those that it depends on.</summary>
    private static List<int> Chosen(JobSpec spec, string? name)
    {
        var ordered = new List<int>();
        for (var i = 0; i < spec.Workflows.Count; i++) Add(i);
        var whole = ordered.FindAll(index => spec.Workflows[index].Part.Index == 0);
        var chosen = whole.FindAll(index => name is null || spec.Workflows[index].Name == name);
        if (chosen.Count == 0)
            throw new CliException(
                ExitCode.Usage,
                $"--workflow: the job has no workflow '{name}'; use one of "
                + string.Join(", ", whole.Select(index => $"'{spec.Workflows[index].Name}'")));
        return chosen.Exists(index => spec.Workflows[index].Kind == WorkflowKind.Http)
            ? chosen
            : throw new CliException(
                ExitCode.Usage, "only workflows of kind http can be tried; use 'hyperscale run' for others");

        void Add(int index)
        {
            if (ordered.Contains(index)) return;
            foreach (var earlier in spec.Workflows[index].DependsOn) Add(earlier);
            ordered.Add(index);
        }
    }

    /// <returns>How many steps failed.</returns>
    private static async Task<int> TryAsync(
        WorkflowSpec workflow, int index, Order order, CliContext context, CancellationToken interrupted,
        BeforeAfterIteration? before = null)
    {
        workflow = workflow with
        {
            Scenario = WithoutWaits(workflow.Scenario, order.Thinks),
            Vus = 1,
            Rate = null,
            Ramp = null,
            Stages = [],
            WarmUp = null,
        };
        var once = WorkloadConfigs.HttpConfigOf(workflow, index, 0) with
        {
            FilesDirectory = order.Folder,
            RequestLog = order.Log?.Order,
        };
        var view = new TryView(workflow, order.Folder, order.IsVerbose, context);
        using var stopping = CancellationTokenSource.CreateLinkedTokenSource(interrupted);
        if (!SingleIteration.TryCreate(once, Show, out var iteration, out var fault))
            throw new CliException(ExitCode.Usage, $"workflow '{workflow.Name}': {fault}");
        using (iteration)
        {
            await iteration.WarmUpAsync();
            view.Begin();
            var stats = await iteration.RunAsync(stopping.Token);
            if (interrupted.IsCancellationRequested)
                throw new CliException(ExitCode.JobCancelled, "interrupted");
            var failed = view.End(stats) + TellBrokenPages(stats, context) + TellRedirects(stats, context);
            if (failed > 0 || before?.FaultOf(stats) is not { } refused) return failed;
            context.WriteError(refused);
            return 1;
        }

        void Show(SeenRequest seen)
        {
            before?.Take(seen);
            view.Show(before?.Masked(seen) ?? seen);
            // The run is over, and nobody wants to see the user think.
            if (seen is { Error: not null, IsAsset: false } && workflow.Scenario?.Steps is var steps
                && steps?.Any(step => step.Always) != true && steps?[seen.Step].IsParallel != true)
                stopping.Cancel();
        }
    }

    /// <returns>How many steps have broken assets.</returns>
    private static int TellBrokenPages(AttemptStats stats, CliContext context)
    {
        var broken = stats.Apart.SelectMany(part => part.Steps).Where(page => page.BrokenAssets > 0).ToList();
        foreach (var page in broken)
        {
            var text = $"step '{page.Name}' failed: {page.Errors} of its assets failed";
            context.Out.WriteLine(Figures.Clean(text));
        }

        return broken.Count;
    }

    /// <returns>How many steps got a redirect that would fail a load.</returns>
    private static int TellRedirects(AttemptStats stats, CliContext context)
    {
        IEnumerable<RequestCounts> steps = stats.Steps is [] ? [stats] : stats.Steps;
        var count = steps.Count(step => step.Traffic?.UnexpectedRedirects > 0);
        if (count > 0)
            context.Out.WriteLine(
                "a GET got a redirect in place of its page; if that is right, name its status in expect, or "
                + "follow it with redirects");
        return count;
    }

    // Nothing follows the pause after the last step. Polling needs its pauses.
    private static ScenarioSpec? WithoutWaits(ScenarioSpec? scenario, bool thinks)
    {
        if (scenario is null) return null;
        var last = scenario.Steps.Count - 1;
        var steps = scenario.Steps.Select((step, index) =>
            (thinks && (index < last || (step.Times > 1 && !step.IsParallel)))
                || step.Loops.Any(loop => loop.Until is not null)
                ? step
                : step with { Think = null });
        return scenario with { Steps = [.. steps] };
    }

    private sealed record Order(string? Target, string? Workflow, bool Thinks, bool IsVerbose)
    {
        /// <summary>Has the job's files.</summary>
        public string Folder { get; init; } = "";

        public RequestLogFile? Log { get; init; }
    }
}
