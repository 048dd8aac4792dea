using System.Globalization;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Hyperscale.Det.Sim.Search.Coyote.Scheduling;
using Hyperscale.Det.Sim.Search.Coyote.Suites;
using Hyperscale.Det.Sim.Search.Runs;
using Microsoft.Coyote;
using Microsoft.Coyote.Actors;

namespace Hyperscale.Det.Sim.Search.Coyote;

/// <summary>Runs a suite for <c>coyote test</c> and <c>coyote replay</c>, and converts their traces.
/// </summary>
/// <remarks>A test method has no arguments. So its first four choices are the program, the seed, the number
/// of faults and the skipped places.</remarks>
internal static partial class TestMethods
{
    private const int FirstChoices = 4;
    private const int FaultsMax = 3;
    private const int SkippedPlacesMax = 80;

    /// <summary>One schedule of any program of the suite that the method is named after.</summary>
    public static void Run(IActorRuntime runtime, [CallerMemberName] string method = "")
    {
        // The tool takes a second without a choice for a deadlock, and one turn can be longer.
        GetConfiguration(runtime).WithDeadlockTimeout(EngineRun.DeadlockTimeoutMs);
        var suite = Suite.All.Single(one => one.MethodName == method);
        // Only the trace of a planted bug has the number of its program.
        var program = suite.Programs[runtime.RandomInteger(suite.Programs.Count - suite.Bugs.Count)];
        var batch = new Batch(program, Configuration.Create())
        {
            Seed = unchecked((uint)runtime.RandomInteger(int.MaxValue)),
            Faults = runtime.RandomInteger(FaultsMax + 1),
            SkippedPlaces = runtime.RandomInteger(SkippedPlacesMax),
        };
        var story = new FailureStory();
        var watcher = story.Watch(findsCauses: false);
        // The tool writes the trace, so no choice can be overruled.
        var stage = batch.CreateStage(runtime, EngineRun.FirstGuessOfTurns, story, watcher, aim: null);
        var schedule = new Schedule(runtime, stage, search: null);
        runtime.OnFailure += e =>
        {
            Console.WriteLine($"{suite.Name}: a schedule of '{program.Name}' breaks a rule");
            story.Write(Console.Out, schedule.Failure ?? EngineRun.FailureOf(e.Message), command: null);
        };
        schedule.Start(program);
    }

    /// <summary>The trace for <c>coyote replay</c>; null if no suite has the program.</summary>
    public static string? Write(SavedSchedule schedule)
    {
        if (Suite.All.FirstOrDefault(one => one.Programs.Contains(schedule.Program)) is not { } suite)
            return null;
        var trace = JsonNode.Parse(schedule.Trace)!;
        int[] choices =
        [
            suite.Programs.ToList().IndexOf(schedule.Program), unchecked((int)schedule.Seed), schedule.Faults,
            schedule.SkippedPlaces,
        ];
        var steps = trace["Steps"]!.AsArray();
        foreach (var (index, choice) in choices.Index())
            steps.Insert(index, string.Create(CultureInfo.InvariantCulture, $"op(0:0),int({choice})"));
        trace[SavedSchedule.NameField] = suite.MethodName;
        return trace.ToJsonString(new JsonSerializerOptions { WriteIndented = true, NewLine = "\n" }) + "\n";
    }

    /// <summary>Reads a trace of a test method, or a saved schedule. Null, with a fault, if it is neither.
    /// </summary>
    public static SavedSchedule? Read(string text, out string fault)
    {
        var trace = SavedSchedule.Parse(text);
        var method = $"{trace?[SavedSchedule.NameField]}".Split('.')[^1];
        var suite = Suite.All.FirstOrDefault(one => one.MethodName == method);
        if (suite is null || trace!["Steps"] is not JsonArray steps
            || ReadChoices(steps) is not [var number, var seed, var faults, var skipped]
            || suite.Programs.ElementAtOrDefault(number) is not { } program)
            return SavedSchedule.Read(text, Suite.AllPrograms, out fault);
        steps.RemoveRange(0, FirstChoices);
        var saved = new SavedSchedule(program, unchecked((uint)seed), faults, trace.ToJsonString());
        return SavedSchedule.Read(saved.Write(), [program], out fault) is { } read
            ? read with { SkippedPlaces = skipped }
            : null;
    }

    // Coyote keeps it internal.
    private static Configuration GetConfiguration(IActorRuntime runtime) => (Configuration)runtime.GetType()
        .GetField(nameof(Configuration), BindingFlags.Instance | BindingFlags.NonPublic)!.GetValue(runtime)!;

    private static List<int> ReadChoices(JsonArray steps) =>
    [
        .. steps.Take(FirstChoices).Select(step => Choice().Match($"{step}").Groups[1].Value)
            .SelectMany<string, int>(text =>
                int.TryParse(text, CultureInfo.InvariantCulture, out var choice) ? [choice] : []),
    ];

    [GeneratedRegex(@",int\((-?[0-9]+)\)$")]
    private static partial Regex Choice();
}
