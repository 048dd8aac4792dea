using System.CommandLine;
using System.Globalization;
using System.Text.Json;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Measurement;
using Hyperscale.Det.Shell.Cli.Options;
using Hyperscale.Det.Shell.Client;
using Hyperscale.Det.Shell.Json;
using Hyperscale.Det.Shell.Terminal;

namespace Hyperscale.Det.Shell.Cli.Commands.Jobs;

internal static class CompareCommand
{
    public static Command Create(CliContext context)
    {
        var first = Run("A", "The first run: the id of an ended job, or a report.json");
        var second = Run("B", "The second run");
        var gates = SharedOptions.Gates();
        var json = SharedOptions.Json("Print the comparison as JSON");
        const string summary = "Show how two runs differ, and if that is more than noise";
        var command = new DescribedCommand("compare", summary, """
            Compares requests a second, errors and latencies. A difference counts if it is more than 1% and
            more than chance makes of the ups and downs within each run. Runs need about 10 seconds for that.

            Two runs at different times can differ because other programs used the machines or the network.
            Repeat both to be sure.

            Examples:
              hyperscale compare 012-0000000042 012-0000000043
              hyperscale compare before/report.json after/report.json --json
            """)
        {
            first, second, gates, json,
        };
        command.SetAction(async (parsed, cancellation) =>
        {
            using var client = parsed.Client(gates, context);
            var comparison = ComparisonJson.Of(
                await ReadAsync(parsed.GetRequiredValue(first), client, cancellation),
                await ReadAsync(parsed.GetRequiredValue(second), client, cancellation));
            if (parsed.GetValue(json))
                context.Out.WriteLine(
                    JsonSerializer.Serialize(comparison, ApiJson.Indented.ComparisonJson));
            else Show(comparison, context);
            return (int)ExitCode.Ok;
        });
        return command;
    }

    private static Argument<string> Run(string name, string description) =>
        new(name) { Description = description };

    private static async Task<ReportJson> ReadAsync(
        string run, GateClient client, CancellationToken cancellation)
    {
        if (!File.Exists(run) && JobId.TryParse(run, out var id))
            return (await client.GetAsync(id, cancellation)).Report
                ?? throw new CliException(ExitCode.Usage, $"job {id} has not ended");
        try
        {
            await using var file = File.OpenRead(run);
            return await JsonSerializer.DeserializeAsync(file, ApiJson.Compact.ReportJson, cancellation)
                ?? throw new JsonException("it is empty");
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new CliException(
                ExitCode.Usage, $"cannot read {run}: {e.Message}; use a job's id or a report.json");
        }
        catch (JsonException e)
        {
            throw new CliException(ExitCode.Usage, $"{run} is not a report.json: {e.Message}");
        }
    }

    private static void Show(ComparisonJson comparison, CliContext context)
    {
        foreach (var (name, run) in new[] { ("A", comparison.A), ("B", comparison.B) })
            context.Out.WriteLine(Figures.Clean(
                $"{name}: {run.Name}, job {run.Id}, {Figures.Time(run.Submitted)}"));
        Screen.Draw(
            new Sheet(
                [
                    new("datacenter"), new("metric"), new("A", IsNumber: true), new("B", IsNumber: true),
                    new("change", IsNumber: true), new("verdict"),
                ],
                comparison.Differences.Select(difference => (IReadOnlyList<string>)
                [
                    difference.Datacenter ?? "all", difference.Metric, Number(difference.A),
                    Number(difference.B), Change(difference), Word(difference.Verdict),
                ])),
            context);
    }

    private static string Number(decimal? value) =>
        value?.ToString("0.####", CultureInfo.InvariantCulture) ?? Figures.None;

    private static string Change(DifferenceJson difference) => difference is { A: { } a and not 0, B: { } b }
        ? ((b - a) / Math.Abs(a)).ToString("+0.0%;-0.0%;0%", CultureInfo.InvariantCulture)
        : Figures.None;

    private static string Word(SeriesVerdict verdict) => verdict switch
    {
        SeriesVerdict.Different => "different",
        SeriesVerdict.Alike => "within noise",
        SeriesVerdict.TooShort => "too short to tell",
        _ => throw new System.Diagnostics.UnreachableException($"unhandled {verdict}"),
    };
}
