using Hyperscale.Det.Decisions.CapacitySpillover;
using Hyperscale.Det.Decisions.IdempotentSubmissions;
using Hyperscale.Det.Decisions.RouteLearning;

namespace Hyperscale.Det.Sim.Cluster.Plans;

/// <summary>Settings that an operator gave to one node.</summary>
public sealed record ChangedSettings(
    IdempotencyConfig Idempotency, CapacityConfig Capacity, AdaptiveRoutingConfig Routing)
{
    public PlanOptions AppliedTo(PlanOptions options) => options with
    {
        Gate = options.Gate with { Idempotency = Idempotency, Capacity = Capacity, Routing = Routing },
        Manager = options.Manager with { Idempotency = Idempotency },
    };
}
