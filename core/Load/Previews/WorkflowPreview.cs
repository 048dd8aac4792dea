using Hyperscale.Det.Jobs;
using Hyperscale.Det.Jobs.Scenarios;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Load.Previews;

/// <summary>What one workflow would send, from all datacenters together and with its warm-up.</summary>
/// <param name="Steps">Their names; a workflow without steps has one that is empty.</param>
/// <param name="Users">The most that it needs at once, also if it may have fewer.</param>
/// <param name="Rows">Of each file whose rows are used only once.</param>
/// <param name="Notes">What it would not send, and what the preview cannot know.</param>
public sealed record WorkflowPreview(
    string Name,
    Duration Length,
    IReadOnlyList<string> Steps,
    IReadOnlyList<PreviewInterval> Intervals,
    long Users,
    IReadOnlyList<RowsNeeded> Rows,
    IReadOnlyList<string> Notes)
{
    private const int IntervalsMax = 8;

    /// <summary>Since the job began.</summary>
    public Duration Start { get; init; }

    /// <summary>False if the numbers come from a sample of the load, or from its beginning.</summary>
    public bool IsExact { get; init; }

    /// <summary>False if the numbers end before the load does.</summary>
    public bool IsWhole { get; init; }

    public long Requests => Intervals.Sum(interval => interval.Requests.Sum());

    public long RequestsOf(int step) => Intervals.Sum(interval => interval.Requests[step]);

    /// <param name="workflow">As its first worker gets it.</param>
    public static WorkflowPreview Of(WorkflowSpec workflow, PreviewSetting setting)
    {
        // The target gets the warm-up too.
        workflow = workflow with { WarmUp = null };
        var run = PreviewRun.Of(workflow, setting);
        // What a limit keeps from being sent says nothing about what the load needs.
        var free = run.Stats.Any(stats => stats.ErrorKinds.Count > 0)
            ? PreviewRun.Of(WithoutLimits(workflow), setting)
            : run;
        var shown = Duration.Shorter(run.Ran, workflow.SendingTime);
        return new WorkflowPreview(
            workflow.Name,
            run.IsWhole ? run.Ran : workflow.Duration,
            [.. workflow.ToScenario().Steps.Select(step => step.Name)],
            run.Series.Intervals(shown, IntervalsMax),
            free.Users,
            [.. RowsOf(workflow, free, setting)],
            [.. PreviewNotes.Of(run, setting.Latency)])
        {
            IsWhole = run.IsWhole,
            IsExact = run is { Stride: 1, IsWhole: true } && free is { Stride: 1, IsWhole: true },
        };
    }

    private static WorkflowSpec WithoutLimits(WorkflowSpec workflow) => workflow with
    {
        MaxVus = workflow.Rate is null ? null : int.MaxValue,
        Scenario = workflow.Scenario is not { } scenario ? null : scenario with
        {
            Data = [.. scenario.Data.Select(data =>
                data.Pick == RowPick.Unique ? data with { Pick = RowPick.InOrder } : data)],
        },
    };

    private static IEnumerable<RowsNeeded> RowsOf(
        WorkflowSpec workflow, PreviewRun free, PreviewSetting setting) =>
        from table in new ScenarioProgram(workflow.ToScenario(), workflow.Lanes).Tables
        where table.Data.Pick == RowPick.Unique
        let numbers = table.IsPerUser ? free.Users : free.RunNumbers
        select new RowsNeeded(
            table.Data, setting.RowsOf(table).Count,
            numbers == 0 ? 0 : (table.Lane?.NumberOf(numbers - 1) + 1) ?? numbers, table.Lane is not null)
        {
            DependsOnLatency = table.IsPerUser
                ? workflow.Vus is null
                : workflow is { Rate: null, Iterations: null },
        };
}

/// <param name="Requests">By step, those that begin in it.</param>
/// <param name="Users">The mean of those who are in a run or a setup.</param>
public sealed record PreviewInterval(Duration From, Duration To, IReadOnlyList<long> Requests, long Users);

/// <param name="Needed">With so many rows in the file, the workflow finds one for each run or user.</param>
/// <param name="IsShared">Whether other workflows take their shares of the rows.</param>
public sealed record RowsNeeded(DataSpec Data, long Rows, long Needed, bool IsShared)
{
    public bool DependsOnLatency { get; init; }
}
