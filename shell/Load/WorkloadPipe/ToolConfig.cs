using System.Globalization;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Shell.Platform;
using Hyperscale.Det.Shell.Platform.Ports;

namespace Hyperscale.Det.Shell.Load.WorkloadPipe;

/// <summary>What a load tool is to do on this worker.</summary>
/// <param name="Vus">Of this worker; null if the script has the load.</param>
/// <param name="AllVus">Of all workers of the workflow in this datacenter.</param>
/// <param name="Rate">Requests per second of this worker.</param>
/// <param name="MaxVus">Most users at once with a rate; null if the job does not say.</param>
internal sealed record ToolConfig(
    ToolSpec Spec,
    long Seconds,
    long? Vus,
    long? AllVus,
    long RampSeconds,
    decimal? Rate,
    long? MaxVus,
    int Cores,
    WorkflowPart Part)
{
    private const int ConnectionsMax = 4096;
    private const int RateOfConnection = 10;

    /// <summary>Where the tool writes what it has measured, and its log.</summary>
    public ToolPaths Paths { get; init; } = Os.Children.NewToolPaths();

    /// <summary>Whether its datacenter makes a share of one total load.</summary>
    public bool IsOfTotal { get; init; }

    /// <summary>Whether other copies of the tool make the rest of the same load.</summary>
    public bool IsShared => Part.Count > 1 || IsOfTotal;

    public string Name => ToolRules.Of(Spec.Tool).Name;

    public string Duration => Text(Seconds);

    /// <summary>Whether the job file sets the load, and not the script.</summary>
    public bool HasLoad => AllVus is not null || Rate is not null;

    /// <summary>Connections for the rate of a tool that divides it among them. All begin at once, so many
    /// slow ones would begin with too many requests.</summary>
    public long Connections =>
        MaxVus ?? Math.Clamp((long)Math.Ceiling((Rate ?? 0) / RateOfConnection), 1, ConnectionsMax);

    public static ToolConfig Of(WorkflowSpec workflow)
    {
        Invariant.Holds(workflow.Tool is not null);
        return new ToolConfig(
            workflow.Tool!,
            workflow.Duration.Milliseconds / 1000,
            workflow.Vus is { } vus ? workflow.OwnOf(vus) : null,
            workflow.Vus is { } all ? workflow.LoadPart?.Of(all) ?? all : null,
            (workflow.Ramp?.Milliseconds ?? 0) / 1000,
            workflow.Rate is { } rate ? workflow.OwnOf(rate.Thousandths) / 1000m : null,
            workflow.MaxVus is { } most ? Math.Max(1, workflow.OwnOf(most)) : null,
            workflow.Cores,
            workflow.Part)
        {
            IsOfTotal = workflow.LoadPart is { Weights.Count: > 1 },
        };
    }

    /// <summary>The timeout of a request that an option sets in seconds, or in minutes as <c>2m</c>; null if
    /// its value is something else.</summary>
    public double? TimeoutMilliseconds(int defaultSeconds, params ReadOnlySpan<string> names)
    {
        if (Spec.Option(names) is not { } text) return defaultSeconds * 1000;
        var digits = text.TrimEnd('s', 'm');
        return double.TryParse(
            digits, NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out var time)
            ? time * (text.EndsWith('m') ? 60_000 : 1000)
            : null;
    }

    public static string Text(decimal number) => number.ToString("0.###", CultureInfo.InvariantCulture);
}
