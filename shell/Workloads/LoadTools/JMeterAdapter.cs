using Hyperscale.Det.Shell.Load.WorkloadPipe;

namespace Hyperscale.Det.Shell.Workloads.LoadTools;

/// <summary>JMeter writes a line of comma-separated values for each sample. The test plan takes its load from
/// properties, such as <c>${__P(vus)}</c>.</summary>
internal sealed class JMeterAdapter : ToolAdapter
{
    private const string Save = "-Jjmeter.save.saveservice.";

    // The worker's JMeter may have other defaults, and the lines do not name their columns.
    private static readonly string[] Saved =
    [
        "time", "label", "response_code", "response_message", "thread_name", "successful",
        "assertion_results_failure_message", "bytes", "thread_counts", "idle_time", "autoflush",
    ];

    private static readonly string[] Unsaved =
    [
        "data_type", "sent_bytes", "url", "filename", "latency", "encoding", "sample_count", "hostname",
        "connect_time", "subresults",
    ];

    public override string Install => "see https://jmeter.apache.org";

    public override IEnumerable<string> Arguments(ToolConfig config) =>
    [
        "-n", "-t", config.Spec.Script!, "-l", config.Paths.Results, "-j", config.Paths.Messages,
        $"{Save}output_format=csv", $"{Save}timestamp_format=ms", $"{Save}default_delimiter=,",
        "-Jsampleresult.timestamp.start=true",
        // Threads of plugins would keep it alive after the test.
        "-Jjmeterengine.force.system.exit=true",
        // At that port, every user of the host could stop it or make it dump its memory.
        "-Jjmeterengine.nongui.port=0",
        .. Saved.Select(field => $"{Save}{field}=true"),
        .. Unsaved.Select(field => $"{Save}{field}=false"),
        $"-Jduration={config.Duration}",
        .. config.Vus is { } vus ? [$"-Jvus={vus}", $"-Jramp={config.RampSeconds}"] : (string[])[],
        .. config.Rate is { } rate ? [$"-Jrate={ToolConfig.Text(rate)}"] : (string[])[],
        .. config.MaxVus is { } most ? [$"-Jvus={most}"] : (string[])[],
        .. config.Spec.Url is { } url ? [$"-Jurl={url}"] : (string[])[],
        .. config.Spec.Arguments,
    ];

    public override ResultReader NewReader(ToolConfig config) => new JMeterReader(config);
}
