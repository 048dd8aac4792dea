using System.CommandLine;
using System.Text.Json;
using Hyperscale.Det.Results;
using Hyperscale.Det.Results.Baselines;
using Hyperscale.Det.Results.Reports.Json;
using Hyperscale.Det.Shell.Cli.Options;
using Hyperscale.Det.Shell.Cli.Reports;
using Hyperscale.Det.Shell.Cli.Terminal;
using Hyperscale.Det.Shell.Node.Json;

namespace Hyperscale.Det.Shell.Cli.Commands.Jobs;

internal static class CompareCommand
{
    public static Command Create(CliContext context)
    {
        var first = Run("A", "The first result: the id of an ended job, or a report.json");
        var second = Run("B", "The second result");
        var gates = SharedOptions.Gates();
        var tolerance = BaselineOptions.Tolerance(
            "End with exit code 6 if B is worse than A by more than this share, such as 10%");
        var json = SharedOptions.Json("Print the comparison as JSON");
        const string summary = "Show how two results differ, and if that is more than noise";
        var command = new DescribedCommand("compare", summary, """
            Compares requests a second, errors and latencies: of the whole job, and of each datacenter,
            workflow, step and stage. A difference counts if it is more than chance and the ups and downs of
            A explain. Jobs need about 10 seconds for that.

            Two jobs at different times can differ because other programs used the machines or the network.
            Repeat both to be sure.

            With --tolerance, exit code 0 also needs a job B that completed, and an A that is fit as a
            baseline.

            Examples:
              hyperscale compare 012-0000000042 012-0000000043
              hyperscale compare before/report.json after/report.json --tolerance 10% --json
            """)
        {
            first, second, gates, tolerance, json,
        };
        command.SetAction(async (parsed, cancellation) =>
        {
            using var client = parsed.Client(gates, context);
            var a = await EarlierRun.ReadAsync(parsed.GetRequiredValue(first), client, cancellation);
            var b = await EarlierRun.ReadAsync(parsed.GetRequiredValue(second), client, cancellation);
            var comparison = ComparisonJson.Of(a, b, parsed.GetValue(tolerance) ?? 0);
            if (parsed.GetValue(json))
                context.Out.WriteLine(
                    JsonSerializer.Serialize(comparison, ApiJson.Indented.ComparisonJson));
            else ComparisonView.Draw(comparison, context);
            if (parsed.GetValue(tolerance) is null) return (int)ExitCode.Ok;
            var code = JobFollower.CodeOf(Baseline.ConclusionOf(b, comparison, isCrossed: false));
            if (code == ExitCode.Ok) RefuseBrokenRuns(a, b);
            return (int)code;
        });
        return command;
    }

    /// <summary>"Not worse" proves nothing if one of the runs is broken.</summary>
    private static void RefuseBrokenRuns(ReportJson a, ReportJson b)
    {
        if (Baseline.FaultOf(a, job: null) is { } fault)
            throw new CliException(ExitCode.Usage, $"cannot use A as the baseline: {fault}");
        if (b.State != JobState.Completed)
            throw new CliException(
                ExitCode.Usage, "cannot judge B: its job did not complete; use a job that did");
    }

    private static Argument<string> Run(string name, string description) =>
        new(name) { Description = description };
}
