namespace Hyperscale.Det.Shell.Workloads.Tools;

/// <summary>k6 writes several lines of comma-separated values for each request.</summary>
internal sealed class K6Adapter : ToolAdapter
{
    public override string Install => "see https://grafana.com/docs/k6";

    public override IEnumerable<string> LoadOptions =>
        ["-u", "--vus", "-d", "--duration", "-i", "--iterations", "-s", "--stage"];

    public override IEnumerable<string> Arguments(ToolRun run) =>
    [
        // Not quiet: only its progress tells of iterations that were cut off.
        "run", "--no-usage-report", "--address", "", "--out", $"csv={ToolRun.Results}",
        .. Load(run), .. Segment(run), .. run.Spec.Arguments, run.Spec.Script!,
    ];

    public override ResultReader NewReader(ToolRun run) => new K6Reader(run.Spec.Url);

    private static IEnumerable<string> Load(ToolRun run)
    {
        // Segments divide the users.
        if (run.AllVus is not { } vus) return [];
        if (run.RampSeconds == 0) return ["--vus", ToolRun.Text(vus), "--duration", $"{run.Duration}s"];
        return
        [
            // Else the ramp begins with the users of the script.
            "--vus", "1", "--stage",
            $"{run.RampSeconds}s:{vus},{run.Seconds - run.RampSeconds}s:{vus}",
        ];
    }

    private static IEnumerable<string> Segment(ToolRun run)
    {
        var (index, count) = (run.Part.Index, run.Part.Count);
        if (count == 1) return [];
        List<string> ends = ["0", .. Enumerable.Range(1, count - 1).Select(i => $"{i}/{count}"), "1"];
        return
        [
            "--execution-segment", $"{ends[index]}:{ends[index + 1]}",
            "--execution-segment-sequence", string.Join(',', ends),
        ];
    }
}
