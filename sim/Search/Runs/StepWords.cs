using System.Globalization;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Sim.Cluster;
using Hyperscale.Det.Sim.Engine;

namespace Hyperscale.Det.Sim.Search.Runs;

/// <summary>Tells each step of a node in one line: who took it, on which input, and what it did.</summary>
/// <remarks>Heartbeats, gossip and timers that cause nothing else are left out.</remarks>
internal sealed class StepWords(Action<string> say) : ITrace
{
    // A rule can be broken by a step that is left out, or that does not end.
    private string? _leftOut;

    public static string NameOf(Message message) => message switch
    {
        Message.Replication batch =>
            string.Join(", ", batch.Messages.Select(one => one.Message.GetType().Name).Distinct()),
        Message.ClientCall call => call.Request.GetType().Name,
        Message.ClientAnswer answer => answer.Response.GetType().Name,
        _ => message.GetType().Name,
    };

    public static string FormatTime(Instant at) =>
        string.Create(CultureInfo.InvariantCulture, $"{at.Nanoseconds / 1_000_000_000m:F3}s");

    public void OnEvent(Instant at, SimEvent simEvent) => _leftOut = null;

    public void OnNote(Instant at, string note) => say($"{FormatTime(at)} {note}");

    /// <summary>A story tells the broken rule before the steps.</summary>
    public void OnFailed(Instant at, string rule)
    {
    }

    public void OnInput(SimHost host, NodeInput input) => _leftOut = $"{Describe(host, input)}, and throws";

    public void OnStep(SimHost host, NodeInput input, NodeVerdict verdict, Outbox<NodeEffect> effects)
    {
        List<string> deeds = [.. effects.Effects.Select(Describe).OfType<string>().Distinct()];
        var line = Describe(host, input) + (verdict == NodeVerdict.Accepted ? "" : $", {verdict}")
            + (deeds.Count == 0 ? "" : $": {string.Join("; ", deeds)}");
        var isIdle = effects.Effects.All(effect => effect is NodeEffect.Emit || Describe(effect) is null);
        _leftOut = isIdle && IsRoutine(input) ? line : null;
        if (_leftOut is null) say(line);
    }

    /// <summary>The run has ended. Tells its last step, even if that is routine.</summary>
    public void End()
    {
        if (_leftOut is not null) say(_leftOut);
    }

    private static bool IsRoutine(NodeInput input) => input is NodeInput.Received received
        ? RoutineMessages.Has(received.Message.GetType())
        : input is NodeInput.Tick or NodeInput.ResourcesSampled or NodeInput.Durable
            or NodeInput.WorkloadReported;

    private static string Describe(SimHost host, NodeInput input) =>
        $"{FormatTime(host.Clock.WorldAt(host.LocalNow))} {host.Id} ({host.Node?.GetType().Name}) "
        + Describe(input);

    private static string Describe(NodeInput input) => input switch
    {
        NodeInput.Received received => $"gets {NameOf(received.Message)} from {received.From}",
        NodeInput.Tick => "has a timer",
        NodeInput.Durable => "has synced its log",
        NodeInput.PeerLost lost => $"loses its connection to {lost.Peer}",
        NodeInput.ClientRequested asked => $"is asked for {asked.Request.GetType().Name}",
        NodeInput.WorkloadExited exited => $"sees {exited.Attempt} exit with code {exited.ExitCode}",
        _ => $"takes {input.GetType().Name}",
    };

    private static string? Describe(NodeEffect effect) => effect switch
    {
        NodeEffect.Send send when !RoutineMessages.Has(send.Message.GetType()) =>
            $"sends {NameOf(send.Message)} to {send.To}",
        NodeEffect.Append => "writes to its log",
        NodeEffect.Reply reply => $"answers {reply.Response.GetType().Name}",
        NodeEffect.StartWorkload start => $"starts {start.Attempt}",
        NodeEffect.StopWorkload stop => $"stops {stop.Attempt}",
        NodeEffect.Emit emit => $"reports {emit.Event.GetType().Name}",
        _ => null,
    };
}
