using System.CommandLine;
using System.Text.Json;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Load.Previews;
using Hyperscale.Det.Shell.Cli.JobFiles;
using Hyperscale.Det.Shell.Cli.Options;
using Hyperscale.Det.Shell.Cli.Terminal;
using Hyperscale.Det.Shell.Cli.Views;
using Hyperscale.Det.Shell.Node.Json;

namespace Hyperscale.Det.Shell.Cli.Commands.Authoring;

internal static class PreviewCommand
{
    public static Command Create(CliContext context)
    {
        var file = SharedOptions.JobFile();
        var target = SharedOptions.Target();
        var values = new JobValueOptions(changesLoad: true);
        var latency = OptionParsers.Time(
            "--latency", TimeSpan.FromSeconds(JobLimits.RequestTimeoutSecondsMax),
            "How long the target takes for each response",
            PreviewSetting.UsualLatency);
        var json = SharedOptions.Json("Print the preview as JSON");
        var command = new DescribedCommand("preview", "Show what a job would send, without sending it", """
            Runs the job in virtual time, with the code that makes the load. It shows the requests over time
            by step, the users and rows that the job needs, and the steps that would never run.

            The made-up target responds with a success after --latency, never a redirect. A
            large load is previewed by a sample, and then the numbers say "about".

            Examples:
              hyperscale preview job.yaml
              hyperscale preview job.yaml --latency 800ms
            """)
        {
            file, latency, target, json,
        };
        values.AddTo(command);
        command.SetAction(parsed =>
        {
            var job = LocalJob.Open(parsed.GetRequiredValue(file), values.Read(parsed));
            var spec = job.CheckOrThrow(parsed.GetValue(target));
            var setting = new PreviewSetting(parsed.GetValue(latency), new LocalTables(job.Files).RowsOf);
            return (int)Run(spec, setting, parsed.GetValue(json), context);
        });
        return command;
    }

    private static ExitCode Run(JobSpec spec, PreviewSetting setting, bool isJson, CliContext context)
    {
        if (spec.Workflows.All(workflow => workflow.Kind != WorkflowKind.Http))
            throw new CliException(
                ExitCode.Usage, "only workflows of kind http can be previewed; this job has none");
        if (setting.Latency == Duration.Zero)
            throw new CliException(
                ExitCode.Usage, "--latency: no target responds in no time; use 1ms or more");
        if (SlowerThanAllowed(spec, setting.Latency) is { } fault)
            throw new CliException(ExitCode.Usage, fault);

        var preview = JobPreview.Of(spec, setting);
        if (isJson)
            context.Out.WriteLine(
                JsonSerializer.Serialize(PreviewJson.Of(preview, setting), ApiJson.Indented.PreviewJson));
        else PreviewView.Show(spec, preview, setting.Latency, context);
        return ExitCode.Ok;
    }

    // Such a target answers nothing well.
    private static string? SlowerThanAllowed(JobSpec spec, Duration latency) => (
        from workflow in spec.AllWorkflows
        where workflow.Kind == WorkflowKind.Http
        from step in workflow.ToScenario().Steps
        where step.Stream?.Duration is null && step.Request.Timeout <= latency
        select $"--latency: workflow '{workflow.Name}' has a request that times out after "
            + $"{step.Request.Timeout}; use a shorter latency").FirstOrDefault();
}
