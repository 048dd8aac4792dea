using System.Collections.Concurrent;
using System.Net;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Shell.Cli.TestTarget;
using Hyperscale.Det.Shell.Io.Ports;
using Hyperscale.Det.Shell.Node.Cluster;

namespace Hyperscale.Det.Shell.Cli.Serving;

/// <summary>The troubles of a cluster of <c>dev</c>. They happen around its nodes: to their processes, their
/// network and their target.</summary>
internal sealed class DevTroubles(TargetServer target) : IDisposable
{
    public const string Stop = "stop";
    public const string CutOff = "cut-off";
    public const string SlowTarget = "slow-target";
    public const string SlowStart = "slow-start";

    public static readonly string[] Kinds = [Stop, CutOff, SlowTarget, SlowStart];
    public static readonly TimeSpan DelayMax = TimeSpan.FromMinutes(1);

    private readonly SemaphoreSlim _turn = new(1);
    private readonly SortedDictionary<(string Place, string Kind), string> _all = [];
    private readonly ConcurrentDictionary<NodeId, bool> _stopped = [];

    public TroubledNetwork Network { get; } = new();

    public Uri Target => new(target.Url);

    public bool IsStopped(NodeId node) => _stopped.ContainsKey(node);

    /// <summary>The address by which the test target knows the datacenter; null for another target.</summary>
    public string? SourceOf(string datacenter, WorkflowSpec workflow) =>
        // macOS has only one loopback address.
        !OperatingSystem.IsMacOS() && workflow.Http is not null
        && workflow.ToScenario() is { SourceAddresses: [], Proxy: null } scenario
        && scenario.Steps.All(step => step.Request.Url.Fill(_ => "") is var url
            && (url == "" || url.StartsWith(target.Url, StringComparison.Ordinal)))
            ? $"{AddressOf(datacenter)}"
            : null;

    /// <summary>What is wrong with the place for this kind of trouble; null if nothing is.</summary>
    /// <param name="kind">Null for the end of its troubles.</param>
    public static string? FaultOf(EmbeddedCluster cluster, string? kind, string place)
    {
        if (kind == SlowTarget && OperatingSystem.IsMacOS())
            return "cannot be told from other datacenters on macOS, which has only one loopback address";
        var datacenters = cluster.Topology.Datacenters.Select(one => one.Name).ToList();
        var takesNodes = kind is not (SlowTarget or SlowStart);
        return datacenters.Contains(place) || (takesNodes && cluster.Nodes.Any(node => node.Name == place))
            ? null
            : $"is '{place}'; use {string.Join(", ", datacenters)}"
                + (takesNodes ? $", or a node such as {cluster.Nodes[0]} or {cluster.Nodes[^1]}" : "");
    }

    /// <returns>All troubles, in words.</returns>
    public Task<IReadOnlyList<string>> BeginAsync(
        EmbeddedCluster cluster, string kind, string place, Duration delay) => ChangeAsync(cluster, () =>
        {
            if (kind == CutOff) Network.CutOff(place);
            if (kind == SlowStart) Network.SlowStart(place, delay.ToTimeSpan());
            if (kind == SlowTarget) target.SlowDown(AddressOf(place), delay.ToTimeSpan());
            _all[(place, kind)] = kind switch
            {
                Stop when cluster.Topology.Gates.Any(gate => gate.Name == place) =>
                    $"{place} is stopped; other commands need --gate with another gate that dev has printed",
                Stop => $"{place} is stopped",
                CutOff => $"{place} is cut off",
                SlowStart => $"{place} gets each new job {delay} late",
                _ => $"{target.Url} responds {delay} slower to {place}",
            };
        });

    /// <param name="place">Null for all places. A datacenter includes its nodes.</param>
    /// <returns>The troubles that are left.</returns>
    public Task<IReadOnlyList<string>> EndAsync(EmbeddedCluster cluster, string? place) =>
        ChangeAsync(cluster, () =>
        {
            foreach (var one in _all.Keys.Where(one => IsWithin(one.Place, place)).ToList())
            {
                _all.Remove(one);
                Network.Mend(one.Place);
                if (one.Kind == SlowTarget) target.SlowDown(AddressOf(one.Place), TimeSpan.Zero);
            }
        });

    public void Dispose() => _turn.Dispose();

    private static bool IsWithin(string inner, string? place) =>
        place is null || TroubledNetwork.IsIn(NodeId.Of(inner), place);

    // The datacenters of dev end with their own letter.
    private static IPAddress AddressOf(string datacenter) => new([127, 0, 1, (byte)datacenter[^1]]);

    private async Task<IReadOnlyList<string>> ChangeAsync(EmbeddedCluster cluster, Action change)
    {
        await _turn.WaitAsync();
        try
        {
            change();
            foreach (var node in cluster.Nodes)
            {
                var isStopped =
                    _all.Keys.Any(one => one.Kind == Stop && TroubledNetwork.IsIn(node, one.Place));
                if (isStopped && _stopped.TryAdd(node, true)) await cluster.NodeOf(node).CrashAsync();
                else if (!isStopped && _stopped.TryRemove(node, out _)) cluster.StartAgain(node);
            }
            return [.. _all.Values];
        }
        finally
        {
            _turn.Release();
        }
    }
}
