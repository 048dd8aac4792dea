using System.Collections.Immutable;
using Hyperscale.Det.Jobs.Scenarios.Iterations;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Jobs;

/// <summary>What a load tool can do.</summary>
/// <param name="Name">Its <c>kind</c> in a job file.</param>
/// <param name="Script">What its script is; null if it has none.</param>
/// <param name="NeedsScript">Whether it makes no request without a script. Then the script can have its own
/// load and URL, too.</param>
/// <param name="LoadOptions">Its options that replace the users, rate or iterations of the job file.</param>
/// <param name="TimeOptions">Those that replace only its times.</param>
/// <param name="Latencies">How exact its latencies are, as the rest of a sentence; empty if each is
/// known.</param>
public sealed record LoadToolTraits(
    string Name, string? Script, bool NeedsScript, bool HasVus, bool HasRate, bool HasRamp,
    string LoadOptions, string TimeOptions, string Latencies);

/// <summary>The traits of all load tools.</summary>
public static class ToolRules
{
    private const string Percentiles = "which reports only percentiles";

    // The exit code of a process that a signal has ended is 128 plus the signal.
    private const int SignalCodeMin = 129;
    private const int SignalCodeMax = 192;

    private static readonly ImmutableArray<LoadToolTraits> All =
    [
        new("wrk", "a Lua file", false, HasVus: true, HasRate: false, HasRamp: false,
            "-c --connections", "-d --duration", "which leaves out requests that get no response"),
        new("hey", null, false, HasVus: true, HasRate: true, HasRamp: false, "-c -q", "-z", ""),
        new("ab", null, false, HasVus: true, HasRate: false, HasRamp: false, "-c -n", "-t", Percentiles),
        new("siege", "a file of URLs", false, HasVus: true, HasRate: false, HasRamp: false,
            "-c --concurrent", "-t --time -r --reps", "which reports latencies with a resolution of 10 ms"),
        new("jmeter", "a test plan (.jmx)", true, HasVus: true, HasRate: true, HasRamp: true,
            "-Jvus -Jrate", "-Jramp -Jduration", "which reports latencies with a resolution of 1 ms"),
        new("locust", "a locustfile (.py)", true, HasVus: true, HasRate: false, HasRamp: true,
            "-u --users", "-r --spawn-rate -t --run-time", ""),
        new("artillery", "a test script (.yml or .json)", true, HasVus: false, HasRate: true, HasRamp: false,
            "--overrides --solo", "", Percentiles),
        new("autocannon", null, false, HasVus: true, HasRate: true, HasRamp: false,
            "-c --connections -a --amount -r --connectionRate -R --overallRate", "-d --duration",
            $"{Percentiles}, with a resolution of 1 ms"),
        new("k6", "a test script (.js)", true, HasVus: true, HasRate: false, HasRamp: true,
            "-u --vus -i --iterations -s --stage", "-d --duration", ""),
    ];

    public static LoadToolTraits Of(LoadTool tool) => All[(int)tool];

    /// <summary>Whether its results have steps, checks, metrics and a timeline.</summary>
    public static bool TellsDetails(LoadTool? tool) =>
        tool is LoadTool.K6 or LoadTool.Locust or LoadTool.JMeter;

    /// <summary>Whether its result says how its iterations ended.</summary>
    public static bool CountsIterations(WorkflowSpec workflow) => workflow.Kind == WorkflowKind.Http
        || workflow.Tool?.Tool is LoadTool.K6 or LoadTool.Locust or LoadTool.Artillery;

    /// <summary>What the results of a tool cannot prove, as the rest of a sentence; null if there is nothing.
    /// </summary>
    public static string? UnprovenBy(LoadTool tool) => tool switch
    {
        LoadTool.K6 or LoadTool.Locust or LoadTool.Artillery => null,
        LoadTool.JMeter => "iterations, so it is not proven that they reached their last step",
        LoadTool.Wrk or LoadTool.Hey or LoadTool.Ab or LoadTool.Siege or LoadTool.Autocannon =>
            "requests that are open at its end, so it is not proven that no user hung",
    };

    /// <summary>What an exit code says about a script or its load; null if it says nothing certain.</summary>
    public static string? JudgementOf(LoadTool? tool, int? exitCode) => (tool, exitCode) switch
    {
        (LoadTool.K6, 99) => "a threshold of the script was crossed",
        (LoadTool.K6, 104) => "the options of the script or the arguments are not valid",
        (LoadTool.K6, 108) => "the script aborted the test",
        (LoadTool.K6, 110) => "the script marked the test as failed",
        (LoadTool.Artillery, 21) => "an expectation of the script failed",
        _ => null,
    };

    /// <summary>Whether a tool, or a command with results, that ended by itself has made its load. Another
    /// attempt would only repeat the load.</summary>
    /// <remarks>Scripts choose their exit codes, so no code but that of a signal means "try again".</remarks>
    public static bool HasMadeLoad(WorkflowSpec workflow, int exitCode, Duration ran, long requests) =>
        IsMeasuredByCommand(workflow)
            ? exitCode == 0
                || JudgementOf(workflow.Tool?.Tool, exitCode) is not null
                || ran >= workflow.Duration
                || (requests > 0 && !IsOfSignal(exitCode))
            : exitCode == UserSession.NoSessionExitCode && workflow.Scenario?.Steps[0].IsSetup == true;

    public static bool IsOfSignal(int exitCode) => exitCode is >= SignalCodeMin and <= SignalCodeMax;

    /// <summary>Whether a program of the user's makes the load.</summary>
    public static bool IsMeasuredByCommand(WorkflowSpec workflow) =>
        workflow.Tool is not null || workflow.Exec?.Results is not null;
}
