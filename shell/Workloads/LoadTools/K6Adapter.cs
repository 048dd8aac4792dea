using Hyperscale.Det.Shell.Load.WorkloadPipe;

namespace Hyperscale.Det.Shell.Workloads.LoadTools;

/// <summary>k6 writes several lines of comma-separated values for each request.</summary>
internal sealed class K6Adapter : ToolAdapter
{
    public override string Install => "see https://grafana.com/docs/k6";

    public override IEnumerable<string> Arguments(ToolConfig config) =>
    [
        "run", "--no-usage-report", "--address", "", "--out", $"csv={config.Paths.Results}",
        .. Load(config), .. Segment(config), .. config.Spec.Arguments,
        // Only its progress tells of iterations that were cut off.
        "--quiet=false", config.Spec.Script!,
    ];

    public override IEnumerable<string> Environment(ToolConfig config) => ["K6_CSV_TIME_FORMAT=unix_milli"];

    public override IEnumerable<string> Unset =>
    [
        "K6_LOG_OUTPUT", "K6_LOG_FORMAT", "K6_SYSTEM_TAGS", "K6_CSV_FILENAME", "K6_CSV_SAVE_INTERVAL",
        "K6_PAUSED", "K6_LINGER", "K6_VUS", "K6_DURATION", "K6_ITERATIONS", "K6_STAGES",
    ];

    public override bool HidesErrors(ToolConfig config) => OptionsAgainstLog(config).Any();

    public override IEnumerable<string> Notes(ToolConfig config)
    {
        foreach (var option in OptionsAgainstLog(config)) yield return NoLog(option);
        if (config.IsShared)
            yield return "each worker runs a k6 of its own: rps, setup(), teardown() and __VU are for each "
                + "worker, not for all together";
    }

    public override ResultReader NewReader(ToolConfig config) =>
        new K6Reader(config.Spec.Url, config.HasLoad);

    private static IEnumerable<string> OptionsAgainstLog(ToolConfig config)
    {
        if (config.Spec.Option("--log-output") is not (null or "stderr" or "stdout"))
            yield return "--log-output";
        if (config.Spec.Option("--log-format") == "raw") yield return "--log-format";
    }

    private static string NoLog(string option) =>
        "the result cannot tell whether the script threw exceptions or made invalid requests, because the "
        + $"argument {option} hides them; remove it";

    private static IEnumerable<string> Load(ToolConfig config)
    {
        // Segments divide the users.
        if (config.AllVus is not { } vus) return [];
        if (config.RampSeconds == 0)
            return ["--vus", ToolConfig.Text(vus), "--duration", $"{config.Duration}s"];
        return
        [
            // Else the ramp begins with the users of the script.
            "--vus", "1", "--stage",
            $"{config.RampSeconds}s:{vus},{config.Seconds - config.RampSeconds}s:{vus}",
        ];
    }

    private static IEnumerable<string> Segment(ToolConfig config)
    {
        var (index, count) = (config.Part.Index, config.Part.Count);
        if (count == 1) return [];
        List<string> ends = ["0", .. Enumerable.Range(1, count - 1).Select(i => $"{i}/{count}"), "1"];
        return
        [
            "--execution-segment", $"{ends[index]}:{ends[index + 1]}",
            "--execution-segment-sequence", string.Join(',', ends),
        ];
    }
}
