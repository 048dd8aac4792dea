using Hyperscale.Det.Decisions.CapacitySpillover;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Jobs.Scheduling;

/// <summary>What a workflow needs to start: cores on one worker, or on several different ones for its
/// parts.</summary>
public readonly record struct CoreNeed(int Cores, int Workers = 1)
{
    public static readonly Duration LengthMin = Duration.FromMilliseconds(1);

    /// <summary>The workflow's index in its job.</summary>
    public int Workflow { get; init; }

    /// <summary>How long the cores should stay in use.</summary>
    public Duration Length { get; init; } = LengthMin;

    /// <summary>Workers that cannot run it.</summary>
    public IReadOnlyCollection<NodeId> Except { get; init; } = [];

    /// <summary>Workers that come last, once for each reason: another part runs there, or work has failed or
    /// was lost there.</summary>
    public IReadOnlyCollection<NodeId> Avoids { get; init; } = [];

    /// <summary>Workers on which it had booked cores. It stays there rather than displace others.</summary>
    public IReadOnlyCollection<NodeId> Booked { get; init; } = [];

    /// <summary>All cores of such work.</summary>
    public static long CountCores(IReadOnlyList<CoreNeed> needs)
    {
        var cores = 0L;
        for (var i = 0; i < needs.Count; i++) cores += (long)needs[i].Cores * needs[i].Workers;
        return cores;
    }

    /// <summary>What all parts of a workflow need together.</summary>
    public static CoreNeed Of(WorkflowSpec workflow) => new(workflow.Cores, workflow.Part.Count);

    public static CoreNeed Of(CoreBid bid) => new(bid.Cores, bid.Workers);

    public CoreBid BidIn(string datacenter, WallTime submitted) => new(datacenter, submitted, Cores, Workers);

    public override string ToString() => Workers == 1
        ? Counted(Cores, "core")
        : $"{Workers} workers with {Counted(Cores, "core")} each";

    private static string Counted(int count, string what) => $"{count} {what}{(count == 1 ? "" : "s")}";
}
