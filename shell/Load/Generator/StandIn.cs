using Hyperscale.Det.Jobs.Scenarios;
using Hyperscale.Det.Shell.Load.Generator.Sockets;

namespace Hyperscale.Det.Shell.Load.Generator;

/// <summary>What a load of the <see cref="WarmUp"/> uses in place of the job's own.</summary>
/// <param name="Scenario">Null for a load of one request.</param>
/// <param name="LookUp">Leads every server and proxy to the warm-up's listener.</param>
internal sealed record StandIn(
    ScenarioSpec? Scenario, TlsSettings Tls, Func<Origin, TargetAddresses> LookUp);
