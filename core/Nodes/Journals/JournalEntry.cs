using Hyperscale.Det.Kernel;
using Hyperscale.Det.Protocol;

namespace Hyperscale.Det.Nodes.Journals;

/// <summary>An entry of a journal: the record of a real node that the simulator can replay.</summary>
/// <remarks>Each process writes <see cref="Opened"/>. Then it writes <see cref="Given"/> before each step,
/// and <see cref="Stepped"/> or <see cref="Threw"/> after it.</remarks>
public abstract record JournalEntry
{
    private JournalEntry() { }

    /// <summary>A process created its node with these arguments.</summary>
    /// <param name="Release">Version and commit of its build.</param>
    /// <param name="Config">The settings of its role, such as <see cref="GateConfig"/>, as JSON.</param>
    public sealed record Opened(
        string Release, NodeId Id, NodeRole Role, string Datacenter, Topology Topology, string Config)
        : JournalEntry;

    public sealed record Given(Instant Now, NodeInput Input) : JournalEntry;

    /// <param name="Effects">See <see cref="StepFingerprints.OfEffects"/>.</param>
    /// <param name="State">Fingerprint of the node; null if the host had no time to take it.</param>
    public sealed record Stepped(NodeVerdict Verdict, ulong Effects, ulong? State) : JournalEntry;

    public sealed record Threw(string Error) : JournalEntry
    {
        public static Threw Of(Exception error) => new($"{((object)error).GetType().Name}: {error.Message}");
    }

    /// <summary>The file reached its size limit, or the next input has a secret. The node went on without
    /// it.</summary>
    public sealed record Filled : JournalEntry;
}
