using System.Globalization;
using Hyperscale.Det.Jobs;

namespace Hyperscale.Det.Results.Reports.Json;

/// <summary>The most that a job puts on its target at one time, from all its datacenters together.</summary>
/// <param name="Rate">Requests, or runs through the steps, a second; 0 when no workflow has a rate.</param>
/// <param name="Vus">Virtual users; 0 when no workflow has any.</param>
/// <param name="Text">The same as a phrase.</param>
public sealed record LoadJson(decimal Rate, long Vus, string Text)
{
    private const string Steady = "steady";

    /// <summary>How the load changes: <c>steady</c>, or the stages of its workflows.</summary>
    public string? Shape { get; init; }

    public static LoadJson? Of(JobSpec spec) => TargetLoad.Of(spec) is { } load
        ? new LoadJson(load.Rate.Number, load.Vus, load.Text) { Shape = ShapeOf(spec) }
        : null;

    /// <summary>This load and the other one in words; null if they are alike, as far as is known.</summary>
    internal (string Own, string Other)? DifferenceTo(LoadJson? other) =>
        other is null ? null
        : (Rate, Vus) != (other.Rate, other.Vus) ? (Text, other.Text)
        : Shape is { } own && other.Shape is { } shape && own != shape ? (Words(own), Words(shape))
        : null;

    private static string Words(string shape) => shape == Steady ? "no stages" : $"the stages {shape}";

    private static string ShapeOf(JobSpec spec)
    {
        var shapes = spec.Workflows.Where(workflow => workflow is { Part.Index: 0, Stages.Count: > 0 })
            .Select(workflow => string.Join(", ", workflow.Stages.Select(stage => TextOf(stage, workflow))));
        return string.Join("; ", shapes.DefaultIfEmpty(Steady));
    }

    private static string TextOf(LoadStage stage, WorkflowSpec workflow) => string.Create(
        CultureInfo.InvariantCulture,
        $"{stage.Duration} to {(workflow.Rate is null ? stage.Level : new RequestRate(stage.Level).Number)}");
}
