using System.Globalization;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Sim.Cluster.Values;

namespace Hyperscale.Det.Sim.Search.Records;

/// <summary>Tells the steps of nodes in short words, without heartbeats and gossip.</summary>
internal static class StepWords
{
    private const int ValueMax = 150;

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

    /// <summary>Who took it, and on which input.</summary>
    public static string Describe(SeenStep step) =>
        $"step {step.Number}, {FormatTime(step.At)}: {step.Node} {Describe((NodeInput)step.Input)}"
        + step.Verdict switch
        {
            nameof(NodeVerdict.Accepted) => "",
            SeenStep.Threw => ", and throws",
            var verdict => $", {verdict}",
        };

    /// <summary>What its machines have decided, and what it has reported; each with its line.</summary>
    public static IEnumerable<string> ListDecisions(SeenStep step) =>
        from one in step.Inner.Concat(step.Effects)
        let value = FindDecision(one.Effect)
        where value is not null
        select Locate(one.Line, RecordText.Of(value, ValueMax));

    /// <summary>What it has sent, written, started or stopped; each with its line.</summary>
    public static IEnumerable<string> ListDeeds(SeenStep step) =>
        step.Effects.Select(deed => DescribeDeed(step, deed)).OfType<string>().Distinct();

    /// <summary>Null for a report or for routine.</summary>
    public static string? DescribeDeed(SeenStep step, Emitted deed) =>
        Describe((NodeEffect)deed.Effect) is { } words ? Locate(step.FindLine(deed), words) : null;

    /// <summary>Whether it is a heartbeat, gossip or a timer that causes nothing else.</summary>
    public static bool IsIdle(SeenStep step) => step.Verdict != SeenStep.Threw
        && !ListDeeds(step).Any() && !ListDecisions(step).Any()
        && (step.Input is NodeInput.Received received
            ? RoutineMessages.Has(received.Message.GetType())
            : step.Input is NodeInput.Tick or NodeInput.ResourcesSampled or NodeInput.Durable
                or NodeInput.WorkloadReported);

    private static object? FindDecision(object effect) => effect switch
    {
        NodeEffect.Emit emit => StepItem.OfEffect(emit).Topic == Topic.Routine ? null : emit.Event,
        NodeEffect => null,
        _ => StepItem.OfInner(effect).Topic == Topic.Jobs ? effect : null,
    };

    private static string Locate(string? line, string words) =>
        (line is null ? "" : $"{line}: ")
        + (words.Length <= ValueMax ? words : $"{words[..ValueMax]}...");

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
        _ => null,
    };
}
