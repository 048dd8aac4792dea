using Monitor = Microsoft.Coyote.Specifications.Monitor;

namespace Hyperscale.Det.Sim.Coyote;

/// <summary>Liveness: every request gets an answer, every accepted job ends, and replicas catch up. Coyote
/// reports a schedule that ends in a hot state.</summary>
internal sealed class ProgressMonitor : Monitor
{
    private void OnLooked(Event e)
    {
        var cluster = ((Looked)e).Cluster;
        if (cluster.HasOpenRequest) RaiseGotoStateEvent<RequestHasNoAnswer>();
        else if (cluster.Observer.HasOpenJob) RaiseGotoStateEvent<JobHasNotEnded>();
        else if (cluster.Replicas.AreApart) RaiseGotoStateEvent<ReplicasAreApart>();
        else RaiseGotoStateEvent<Done>();
    }

    internal sealed class Looked(Cluster cluster) : Event
    {
        public Cluster Cluster { get; } = cluster;
    }

    [Start]
    [Cold]
    [OnEventDoAction(typeof(Looked), nameof(OnLooked))]
    private sealed class Done : State;

    [Hot]
    [OnEventDoAction(typeof(Looked), nameof(OnLooked))]
    private sealed class RequestHasNoAnswer : State;

    [Hot]
    [OnEventDoAction(typeof(Looked), nameof(OnLooked))]
    private sealed class JobHasNotEnded : State;

    [Hot]
    [OnEventDoAction(typeof(Looked), nameof(OnLooked))]
    private sealed class ReplicasAreApart : State;
}
