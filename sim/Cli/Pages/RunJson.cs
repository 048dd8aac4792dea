using System.Text.Encodings.Web;
using System.Text.Json;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Sim.Search.Records;

namespace Hyperscale.Det.Sim.Cli.Pages;

/// <summary>Writes a run for <c>run.js</c>, so that it compresses well: similar values stand together, and
/// numbers are differences.</summary>
internal static class RunJson
{
    private const int CellsPerText = 1024;

    // The page contains this only as Base64.
    private static readonly JsonSerializerOptions Options = new(JsonSerializerDefaults.Web)
    {
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
    };

    public static string Of(RunRecord record, RunHeading heading, Instant end)
    {
        var cells = new List<Cell>();
        foreach (var watched in record.Lanes.Values.Select(lane => lane.State).Concat(record.Subjects.Values))
            Collect(watched.Root, cells);
        var byName = cells.GroupBy(cell => cell.Name).ToList();
        var numbers = byName.Index().ToDictionary(group => group.Item.Key, group => group.Index);
        var run = new
        {
            heading,
            End = end.Nanoseconds / 1000,
            record.StepsBefore,
            record.StepsAfter,
            Lanes = record.Lanes.Select(lane =>
                new { Name = lane.Key, Role = lane.Value.Role.Word(), lane.Value.Datacenter }),
            Subjects = record.Subjects.Keys.Select(subject => new { subject.Kind, subject.Topic }),
            Shapes = record.Shapes.Keys,
            Lines = record.Lines.Keys,
            Steps = StepsOf(record),
            Held = record.Held.Select(held => new[] { held.Key.Step, held.Key.Effect, held.Value }),
            Marks = record.Marks.Where(mark => mark.At <= end).OrderBy(mark => mark.At).Select(mark => new
            {
                mark.Kind,
                mark.Name,
                At = mark.At.Nanoseconds / 1000,
                Until = Instant.Sooner(mark.Until, end).Nanoseconds / 1000,
                mark.Nodes,
                mark.Text,
            }),
            Names = byName.Select(group => group.Key),
            Tree = cells.SelectMany(cell => new[] { numbers[cell.Name], cell.Children.Count(WasPresent) }),
            // As texts, which the page parses only when it needs them.
            Versions = cells.Chunk(CellsPerText).Select(some => JsonSerializer.Serialize(
                some.Select(cell => Differences(cell.Changes.Select(change => (long)change.Version))))),
            CellsPerText,
            Values = byName.Select(group => JsonSerializer.Serialize(group.Select(ValuesOf), Options)),
        };
        return JsonSerializer.Serialize(run, Options);
    }

    private static object StepsOf(RunRecord record) => new
    {
        Time = Differences(record.Steps.Select(step => step.At)),
        Shape = record.Steps.Select(step => step.Shape),
        Cause = record.Steps.Select((step, i) => step.Cause == Cause.None ? 0 : i - step.Cause.Step),
        Effect = record.Steps.Select(step => step.Cause.Effect + 1),
        ClockAhead = record.Lanes.Values.Select(lane => Differences(lane.ClockAhead)),
    };

    private static bool WasPresent(Cell cell) => cell.Changes.Count > 0;

    private static void Collect(Cell cell, List<Cell> cells)
    {
        cells.Add(cell);
        foreach (var child in cell.Children.Where(WasPresent)) Collect(child, cells);
    }

    private static IEnumerable<long> Differences(IEnumerable<long> numbers)
    {
        var last = 0L;
        foreach (var number in numbers)
        {
            yield return number - last;
            last = number;
        }
    }

    private static IEnumerable<object?> ValuesOf(Cell cell)
    {
        var last = 0L;
        foreach (var (_, value) in cell.Changes)
        {
            yield return value switch
            {
                long number => number - last,
                Moment moment => new[] { moment.At - moment.Written },
                _ => value,
            };
            last = value as long? ?? last;
        }
    }
}

/// <param name="Failure">Null if nothing failed.</param>
/// <param name="Outcome">The stack trace of the failure, or a sentence that says what went well.</param>
internal sealed record RunHeading(string Title, string Figures, string? Failure, string Outcome)
{
    /// <summary>What the broken rule says, as <c>hyperscale-sim rules</c> prints it; null without one.
    /// </summary>
    public string? Rule { get; init; }
}
