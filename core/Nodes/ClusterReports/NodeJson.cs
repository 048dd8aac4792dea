using System.Collections.Immutable;
using System.Text.Json;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Protocol;

namespace Hyperscale.Det.Nodes.ClusterReports;

/// <summary>A gate, manager or worker, as the answering gate knows it.</summary>
/// <param name="State">A text, so that a command can show states that it does not know.</param>
public sealed record NodeJson(string Id, string Role, string State)
{
    public const string Silent = "silent";

    public const string Stopped = "stopped";

    public const string Unknown = "unknown";

    public const string NoQuorum = "noQuorum";
    public const string Crashed = "crashed";

    // The states in the order in which nodes are listed.
    private static readonly ImmutableArray<NodeState> Problems =
        [NodeState.Silent, NodeState.NoQuorum, NodeState.DiskFull, NodeState.OverBudget, NodeState.Pressed];

    private static readonly ImmutableArray<NodeState> Order =
        [.. Problems, NodeState.Draining, NodeState.Up, NodeState.Unknown, NodeState.Stopped];

    /// <summary>Null for gates.</summary>
    public string? Datacenter { get; init; }

    public bool IsProblem { get; init; }

    /// <summary>Null if a silent node has not told it.</summary>
    public string? Version { get; init; }

    /// <summary>Whether it is the manager that leads its datacenter.</summary>
    public bool Leads { get; init; }

    /// <summary>Null for gates and managers.</summary>
    public int? Cores { get; init; }

    public int? CoresUsed { get; init; }

    /// <summary>0 to 1; null if unknown.</summary>
    public decimal? CpuPressure { get; init; }

    /// <inheritdoc cref="CpuPressure"/>
    public decimal? MemoryPressure { get; init; }

    /// <summary>Time since it was heard; null if it never was.</summary>
    public Duration? LastContact { get; init; }

    /// <summary>More about its state; null if there is nothing to say.</summary>
    public string? Note { get; init; }

    /// <summary>Null without TLS, and if the node has not told it.</summary>
    public CertificateJson? Certificate { get; init; }

    /// <summary>The internal errors that have stopped it lately, oldest first; null if none did.</summary>
    public IReadOnlyList<NodeCrash>? Crashes { get; init; }

    /// <summary>Problems come first, and within a state gates, then managers, then workers.</summary>
    public static IReadOnlyList<NodeJson> ListOf(IEnumerable<NodeReport> reports) =>
    [
        .. reports.OrderBy(report => report.Trouble is null ? Order.IndexOf(report.State) : 0)
            .ThenBy(report => report.Crashes.Count == 0)
            .ThenBy(report => report.Certificate is not { } held || CertificateJson.ProblemOf(held) is null)
            .ThenBy(report => report.Role)
            .ThenBy(report => report.Datacenter, StringComparer.Ordinal)
            // So that worker-2 comes before worker-10.
            .ThenBy(report => report.Node.Name.Length).ThenBy(report => report.Node)
            .Select(Of).Select(WithCrashState).Select(WithCertificateState),
    ];

    internal static string WordOf<T>(T value) where T : struct, Enum =>
        JsonNamingPolicy.CamelCase.ConvertName(value.ToString());

    private static NodeJson WithCrashState(NodeJson node) => node is { State: "up", Crashes: [.., var last] }
        ? node with { State = Crashed, IsProblem = true, Note = $"it runs again after {last.Error}" }
        : node;

    // Every other state is more urgent. The cluster's problems name the certificate in any case.
    private static NodeJson WithCertificateState(NodeJson node) =>
        node is { State: "up", Certificate: { Problem: { } problem } ending }
            ? node with { State = problem, IsProblem = true, Note = CertificateJson.Until([ending]) }
            : node;

    private static NodeJson Of(NodeReport report) =>
        new(report.Node.Name, WordOf(report.Role), report.Trouble ?? WordOf(report.State))
        {
            Datacenter = report.Datacenter,
            IsProblem = report.Trouble is not null || Problems.Contains(report.State),
            Version = report.Release,
            Leads = report.Leads,
            Crashes = report.Crashes.Count > 0 ? report.Crashes : null,
            Certificate = report.Certificate is { } held ? CertificateJson.Of(held) : null,
            Cores = report.Cores,
            CoresUsed = report.CoresUsed,
            CpuPressure = report.CpuPermille / 1000m,
            MemoryPressure = report.MemoryPermille / 1000m,
            LastContact = report.Age is { } age ? Duration.FromMilliseconds(age.Milliseconds) : null,
            Note = report is { State: NodeState.Draining, Note: "" } ? "it may stop now" : report.Note,
        };
}
