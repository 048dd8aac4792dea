using Hyperscale.Det.Kernel.Wire;

namespace Hyperscale.Det.Foundations.Replication;

/// <summary>A replica's message with its ledger group. Many are sent together.</summary>
[Encoded]
public sealed partial record GroupMessage(
    [Field(1)] int Group,
    [Field(2, Codec = typeof(VsrFields))] VsrMessage Message)
{
    /// <summary>Most ledger groups of a cluster.</summary>
    public const int GroupsMax = 1024;

    /// <summary>Limit for one message between nodes.</summary>
    public const int CountMax = 16_384;

    /// <summary>Bytes of its commands and states, which make up most of a large message.</summary>
    public long CommandBytes => Message switch
    {
        VsrMessage.Prepare prepare => Sum(prepare.Entries),
        VsrMessage.DoViewChange change => Sum(change.Tail),
        VsrMessage.StartView start => Sum(start.Tail),
        VsrMessage.NewState state => Sum(state.Entries) + (state.Piece?.Length ?? 0),
        _ => 0,
    };

    private static long Sum(IReadOnlyList<VsrEntry> entries)
    {
        var bytes = 0L;
        for (var i = 0; i < entries.Count; i++) bytes += entries[i].Command.Length;
        return bytes;
    }
}
