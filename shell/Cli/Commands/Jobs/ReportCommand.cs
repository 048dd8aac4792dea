using System.CommandLine;
using Hyperscale.Det.Shell.Cli.Options;
using Hyperscale.Det.Shell.Cli.Terminal;

namespace Hyperscale.Det.Shell.Cli.Commands.Jobs;

internal static class ReportCommand
{
    private const string DefaultFile = "report.html";

    public static Command Create(CliContext context)
    {
        var id = SharedOptions.JobId();
        var files = new Argument<string[]>("FILE")
        {
            Description = $"Where to write the report; the name ends with {ReportFile.Formats} "
                + $"[default: {DefaultFile}]",
            Arity = ArgumentArity.ZeroOrMore,
        };
        var gates = SharedOptions.Gates();
        var command = new DescribedCommand("report", "Write the result of an ended job to a file", """
            An HTML report is one file that loads nothing else, to open in a browser or to send to others. It
            does not have the job file, but it has the URLs, headers and responses of some failed requests.
            A file that ends with .md gets a short summary for a pull request.

            Examples:
              hyperscale report 012-0000000042
              hyperscale report 012-0000000042 results/monday.html results/monday.csv
              hyperscale report 012-0000000042 summary.md
            """)
        {
            id, files, gates,
        };
        command.SetAction(async (parsed, cancellation) =>
        {
            var named = parsed.GetValue(files) is { Length: > 0 } some ? some : [DefaultFile];
            List<ReportFile> reports = [.. named.Select(ReportFile.At)];
            using var client = parsed.Client(gates, context);
            var status = await client.GetAsync(parsed.GetValue(id), cancellation);
            if (!status.IsTerminal)
                throw new CliException(
                    ExitCode.Usage,
                    $"job {status.Id} has not ended; wait for it with 'hyperscale watch {status.Id}'");
            ReportFile.WriteAll(reports, status);
            foreach (var report in reports) context.Out.WriteLine($"report: {report.Path}");
            return (int)ExitCode.Ok;
        });
        return command;
    }
}
