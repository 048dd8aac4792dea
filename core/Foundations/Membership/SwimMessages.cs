using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Wire;

namespace Hyperscale.Det.Foundations.Membership;

/// <summary>The state of a member. For the same incarnation, a later state in this list replaces an earlier
/// one.</summary>
public enum MemberState : byte
{
    /// <summary>Configured, but never heard. It may not have been started, so it is never
    /// suspected.</summary>
    Unconfirmed,
    Alive,

    /// <summary>Did not answer. It counts as dead unless it contradicts in time.</summary>
    Suspect,
    Dead,
}

/// <summary>News about a member.</summary>
/// <param name="Incarnation">The claim that this refers to.</param>
/// <param name="State">Never <see cref="MemberState.Unconfirmed"/>.</param>
/// <param name="Accuser">The member that found the suspect silent. For other states, the member
/// itself.</param>
[Encoded]
public sealed partial record MemberUpdate(
    [Field(1)] NodeId Node,
    [Field(2, IsFlat = true)] Incarnation Incarnation,
    [Field(4, Min = (long)MemberState.Alive)] MemberState State,
    [NotEncoded] NodeId Accuser)
{
    // Only a suspicion has another accuser than the member itself.
    [Field(5, Name = "accuser")]
    private NodeId? Other
    {
        get => State == MemberState.Suspect ? Accuser : null;
        init => Accuser = State == MemberState.Suspect ? value ?? default : Node;
    }

    private void AfterRead(ref FieldReader reader) => reader.Require(Accuser != default, "accuser");
}

/// <summary>Messages between members (SWIM with Lifeguard).</summary>
/// <param name="Incarnation">The sender's newest claim to be alive.</param>
/// <param name="Updates">News about members.</param>
[Encoded(typeof(SwimKind))]
public abstract partial record SwimMessage(
    [Field(2, IsFlat = true)] Incarnation Incarnation,
    [Field(8, CountMax = SwimFields.UpdatesMax)] IReadOnlyList<MemberUpdate> Updates)
{
    /// <summary>Health records of members.</summary>
    [Field(9, CountMax = SwimFields.HealthMax)]
    public IReadOnlyList<HealthRecord> Health { get; init; } = [];

    /// <param name="ByStream">Whether the answer must use the stream, because datagrams may be
    /// blocked.</param>
    public sealed record Ping(
        Incarnation Incarnation,
        [Field(4)] long Sequence,
        [Field(7)] bool ByStream,
        IReadOnlyList<MemberUpdate> Updates)
        : SwimMessage(Incarnation, Updates);

    /// <param name="Sequence">From the ping or request that this answers.</param>
    /// <param name="ByStream">Copied from the ping.</param>
    public sealed record Ack(
        Incarnation Incarnation,
        [Field(4)] long Sequence,
        [Field(7)] bool ByStream,
        IReadOnlyList<MemberUpdate> Updates)
        : SwimMessage(Incarnation, Updates);

    /// <summary>Asks the receiver to ping a third member.</summary>
    /// <param name="NackAfter">When the sender wants to know that there is no answer yet.</param>
    public sealed record PingRequest(
        Incarnation Incarnation,
        [Field(4)] long Sequence,
        [Field(5)] NodeId Target,
        [Field(6, Max = SwimFields.NackAfterNanosecondsMax)] Duration NackAfter,
        IReadOnlyList<MemberUpdate> Updates)
        : SwimMessage(Incarnation, Updates);

    /// <summary>The third member has not answered yet. This shows that the sender itself is alive.</summary>
    public sealed record Nack(
        Incarnation Incarnation, [Field(4)] long Sequence, IReadOnlyList<MemberUpdate> Updates)
        : SwimMessage(Incarnation, Updates);

    /// <summary>All known members, sent by stream.</summary>
    /// <param name="WantsAnswer">Whether the receiver should answer with all it knows.</param>
    public sealed record PushPull(
        Incarnation Incarnation, [Field(7)] bool WantsAnswer, IReadOnlyList<MemberUpdate> Updates)
        : SwimMessage(Incarnation, Updates);
}

public abstract record SwimInput
{
    private SwimInput() { }

    /// <summary>The first input.</summary>
    /// <param name="Boot">Identifies this start.</param>
    public sealed record Started(BootId Boot, ulong Seed) : SwimInput;

    public sealed record Received(NodeId From, SwimMessage Message) : SwimInput;

    public sealed record Tick : SwimInput;
}

public abstract record SwimEffect
{
    private SwimEffect() { }

    public sealed record SendDatagram(NodeId To, SwimMessage Message) : SwimEffect;

    public sealed record SendStream(NodeId To, SwimMessage Message) : SwimEffect;

    /// <summary>A member has a new state or a new boot.</summary>
    /// <param name="IsNewLife">Whether this boot is new.</param>
    public sealed record MemberChanged(NodeId Node, BootId Boot, MemberState State, bool IsNewLife)
        : SwimEffect;

    /// <summary>The round trip of a datagram.</summary>
    public sealed record RttMeasured(NodeId Node, Duration Rtt) : SwimEffect;
}

public enum SwimVerdict : byte
{
    Accepted,

    /// <summary>From or about a node that is not configured.</summary>
    NotMember,

    /// <summary>Answers nothing that was asked.</summary>
    Unexpected,

    /// <summary>Too many open probes for others.</summary>
    Overloaded,
}
