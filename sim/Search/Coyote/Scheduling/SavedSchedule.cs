using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Hyperscale.Det.Sim.Engine;
using Hyperscale.Det.Sim.Search.Records;
using Hyperscale.Det.Sim.Search.Runs;
using Microsoft.Coyote;
using Microsoft.Coyote.SystematicTesting;

namespace Hyperscale.Det.Sim.Search.Coyote.Scheduling;

/// <summary>Coyote's trace of one schedule, and the program that it belongs to.</summary>
/// <remarks>Its file is that trace. The name of the test in it has the rest.</remarks>
internal sealed partial record SavedSchedule(TestProgram Program, uint Seed, int Faults, string Trace)
{
    public const string NameField = "TestName";

    /// <inheritdoc cref="Stage.SkippedPlaces"/>
    public int SkippedPlaces { get; init; }

    /// <summary>Null, with a fault, if the text is no trace of a known program.</summary>
    public static SavedSchedule? Read(string text, IEnumerable<TestProgram> programs, out string fault)
    {
        fault = "is no trace that 'explore --coyote' or 'coyote test' has saved";
        if (Parse(text) is not { } trace) return null;
        if (NameForm().Match($"{trace[NameField]}") is not { Success: true, Groups: var name }) return null;
        if (!uint.TryParse(name[2].Value, CultureInfo.InvariantCulture, out var seed)) return null;
        if (programs.FirstOrDefault(one => one.Name == name[1].Value) is not { } program)
        {
            fault = $"this version has no program '{name[1]}'; use the version that saved it";
            return null;
        }

        fault = "is damaged: Coyote cannot read its steps or settings";
        // It has no steps if the rule broke before the first choice.
        if (trace["Steps"] is not JsonArray steps) return null;
        if (!steps.All(step => StepForm().IsMatch($"{step}")) || !HasSettings(text)) return null;
        fault = "";
        return new SavedSchedule(program, seed, int.Parse(name[3].Value, CultureInfo.InvariantCulture), text);
    }

    /// <summary>The same trace with other values for some choices, by their numbers.</summary>
    public SavedSchedule With(IReadOnlyDictionary<int, int> values)
    {
        var number = 0;
        var trace = ValueForm().Replace(Trace, choice => values.TryGetValue(number++, out var value)
            ? string.Create(CultureInfo.InvariantCulture, $",int({value})")
            : choice.Value);
        return this with { Trace = trace };
    }

    public string Write()
    {
        var trace = JsonNode.Parse(Trace)!;
        trace[NameField] = string.Create(
            CultureInfo.InvariantCulture, $"{Program.Name}; seed {Seed}; faults {Faults}");
        return trace.ToJsonString(new JsonSerializerOptions { WriteIndented = true, NewLine = "\n" }) + "\n";
    }

    /// <summary>Returns the broken rule, or null.</summary>
    /// <param name="story">Gets each step in words.</param>
    /// <param name="watcher">Gets what the machines do; null if nobody reads it.</param>
    public RunFailure? Replay(FailureStory story, StepWatcher? watcher = null)
    {
        var configuration = Configuration.Create().WithReproducibleTrace(Trace);
        var batch = new Batch(Program, configuration)
        {
            Seed = Seed,
            Faults = Faults,
            SkippedPlaces = SkippedPlaces,
        };
        var result = new EngineRun(batch) { Story = story, Watcher = watcher }.Run();
        watcher?.End();
        var saved = JsonNode.Parse(Trace)!["Steps"]!.AsArray().Count;
        if (result.Report!.TotalExploredFairSteps + result.Report.TotalExploredUnfairSteps > saved)
            story.AddStep($"the trace ends after {saved} choices; Coyote has made the later ones anew");
        return result.Failure;
    }

    /// <param name="command">It replays this schedule.</param>
    public void Tell(TextWriter output, RunFailure failure, string command)
    {
        var story = new FailureStory();
        Replay(story, story.Watch());
        story.Write(output, failure, command);
    }

    /// <summary>Null if the text is no object.</summary>
    public static JsonObject? Parse(string text)
    {
        try
        {
            return JsonNode.Parse(text, documentOptions: new() { AllowDuplicateProperties = false })
                as JsonObject;
        }
        catch (JsonException)
        {
            return null;
        }
    }

    private static bool HasSettings(string text)
    {
        try
        {
            var configuration = Configuration.Create().WithReproducibleTrace(text)
                .WithTelemetryEnabled(false);
            TestingEngine.Create(configuration, () => { }).Dispose();
            return true;
        }
        // Coyote does not check what it reads.
        catch (Exception e) when (e is JsonException or ArgumentException or NullReferenceException
            or OverflowException)
        {
            return false;
        }
    }

    [GeneratedRegex(@"^(.+); seed ([0-9]+); faults ([0-9])$")]
    private static partial Regex NameForm();

    [GeneratedRegex(@",int\([0-9]+\)")]
    private static partial Regex ValueForm();

    [GeneratedRegex(@"^op\([0-9]+:[0-9]+\),(sp\(\w+\),next\([0-9]+:[0-9]+\)|int\([0-9]+\))$")]
    private static partial Regex StepForm();
}
