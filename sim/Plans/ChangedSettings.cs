using Hyperscale.Det.Capacity;
using Hyperscale.Det.Idempotency;
using Hyperscale.Det.Routing;

namespace Hyperscale.Det.Sim.Plans;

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
