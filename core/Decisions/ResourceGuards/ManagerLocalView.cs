using Hyperscale.Det.Foundations.Membership;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Wire;

namespace Hyperscale.Det.Decisions.ResourceGuards;

/// <summary>A worker as a manager sees it.</summary>
/// <param name="Version">Version of the worker's report; rises across restarts.</param>
/// <param name="IsOverBudget">Whether it takes no work.</param>
[Encoded]
public readonly partial record struct WorkerAggregate(
    [Field(1)] NodeId Worker,
    [Field(2)] long Version,
    [Field(3, Min = 1, Max = WorkerResourceReport.CoresMax)] int Cores,
    [Field(4, Codec = typeof(ResourceFields))] ResourceUsage Usage,
    [Field(5, Max = ResourceFields.BytesMax)] long MemoryTotalBytes,
    [Field(6)] bool IsOverBudget)
{
    public static WorkerAggregate Of(NodeId worker, long version, WorkerResourceReport report) => new(
        worker, version, report.Cores, report.Total, report.MemoryTotalBytes,
        report.OverBudget is not null);
}

/// <summary>The resources of the workers that report to a manager.</summary>
/// <param name="Workers">Each worker once, by name; at most <see cref="WorkersMax"/>.</param>
/// <param name="Age">Age when it was sent.</param>
[Encoded]
public sealed partial record ManagerLocalView(
    [Field(1)] NodeId Manager,
    [Field(2)] StateVersion Version,
    // Field 3 must not be used again.
    [Field(4, CountMax = ManagerLocalView.WorkersMax)] IReadOnlyList<WorkerAggregate> Workers,
    [Field(5, Max = ResourceFields.AgeMsMax, InMilliseconds = true, IsClipped = true)] Duration Age)
{
    public const int WorkersMax = 4096;

    private void AfterRead(ref FieldReader reader)
    {
        for (var i = 1; i < Workers.Count; i++)
            if (Workers[i - 1].Worker >= Workers[i].Worker) reader.Fail($"workers[{i}] is out of order");
    }
}
