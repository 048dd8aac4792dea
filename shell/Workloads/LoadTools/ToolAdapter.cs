using System.Globalization;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results.Tools;
using Hyperscale.Det.Results.Tools.Counts;
using Hyperscale.Det.Shell.Load.WorkloadPipe;
using Hyperscale.Det.Shell.Platform.Ports;

namespace Hyperscale.Det.Shell.Workloads.LoadTools;

/// <summary>How a load tool is started, and how its results are read.</summary>
internal abstract class ToolAdapter
{
    /// <summary>In the order of <see cref="LoadTool"/>.</summary>
    private static readonly ToolAdapter[] All =
    [
        new WrkAdapter(), new HeyAdapter(), new AbAdapter(), new SiegeAdapter(), new JMeterAdapter(),
        new LocustAdapter(), new ArtilleryAdapter(), new AutocannonAdapter(), new K6Adapter(),
    ];

    /// <summary>The command that installs it, or where it says how.</summary>
    public abstract string Install { get; }

    /// <summary>Whether it writes its results to its output, and not only to <see cref="ToolConfig.Paths"/>.
    /// </summary>
    public virtual bool UsesOutput => false;

    /// <inheritdoc cref="ToolPlan.SkipsLateRequests"/>
    public virtual bool SkipsLateRequests => false;

    /// <summary>The arguments that follow its name.</summary>
    public abstract IEnumerable<string> Arguments(ToolConfig config);

    /// <summary>Further variables of its environment, as <c>NAME=value</c>.</summary>
    public virtual IEnumerable<string> Environment(ToolConfig config) => [];

    /// <summary>Variables of the worker that it must not get, because they change its load or its results.
    /// </summary>
    public virtual IEnumerable<string> Unset => [];

    /// <summary>Notes for the result that follow from the job file alone.</summary>
    public virtual IEnumerable<string> Notes(ToolConfig config) => [];

    /// <inheritdoc cref="ToolPlan.HidesErrors"/>
    public virtual bool HidesErrors(ToolConfig config) => false;

    public abstract ResultReader NewReader(ToolConfig config);

    /// <summary>Empty results, with the notes that follow from the job file.</summary>
    public ToolResults NewResults(ToolConfig config, WallTime now)
    {
        var results = new ToolResults(PlanOf(config))
        {
            Details = ToolRules.TellsDetails(config.Spec.Tool) ? new ScriptDetails(now) : null,
        };
        foreach (var note in Notes(config)) results.Note(note);
        return results;
    }

    private ToolPlan PlanOf(ToolConfig config)
    {
        var traits = ToolRules.Of(config.Spec.Tool);
        return new ToolPlan(config.Name, Duration.FromSeconds(config.Seconds))
        {
            Users = config.Vus,
            Ramp = Duration.FromSeconds(config.RampSeconds),
            Rate = config.Rate,
            Connections = config.Connections,
            IsPart = config.Part.Count > 1,
            Overrides =
                config.HasLoad ? [.. config.Spec.Among($"{traits.LoadOptions} {traits.TimeOptions}")] : [],
            SkipsLateRequests = SkipsLateRequests,
            HidesErrors = HidesErrors(config),
        };
    }

    public static ToolAdapter Of(LoadTool tool) => All[(int)tool];

    /// <summary>The tool's program, where a worker would find it; null if it is not in PATH.</summary>
    public static string? Find(LoadTool tool) => ProgramSearch.Find(ToolRules.Of(tool).Name);
}

/// <summary>Reads results line by line.</summary>
internal abstract class ResultReader
{
    // So that sums of them stay exact.
    private const double NumberMax = 1e15;

    /// <summary>Whether the line belongs to the results. Others are shown to the user.</summary>
    public abstract bool Read(ReadOnlySpan<byte> line, ToolResults results);

    /// <summary>Reads a line that the tool writes for people. Returns whether the user sees it.</summary>
    public virtual bool ReadMessage(ReadOnlySpan<byte> line, ToolResults results) => true;

    /// <summary>The last line was read.</summary>
    public virtual void End(ToolResults results)
    {
    }

    /// <summary>Reads a number, unless it is larger than any that a tool measures or counts.</summary>
    protected static bool Number(string text, out double number) =>
        double.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out number)
        && Math.Abs(number) <= NumberMax;
}
