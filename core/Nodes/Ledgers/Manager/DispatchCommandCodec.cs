using Hyperscale.Det.Kernel.Wire;

namespace Hyperscale.Det.Nodes.Ledgers.Manager;

/// <summary>Encodes a <see cref="DispatchCommand"/> for a log entry: the command's number, then its numbered
/// fields.</summary>
public static class DispatchCommandCodec
{
    public static byte[] Encode(DispatchCommand command)
    {
        var writer = new FieldWriter();
        var kind = DispatchCommand.KindOf(command);
        writer.Number(1, (long)kind);
        DispatchCommand.WriteFields(writer, kind, command);
        return writer.ToArray();
    }

    /// <summary>Decodes a command. Null, with the fault, if this build does not know it.</summary>
    public static DispatchCommand? Decode(ReadOnlySpan<byte> bytes, out string fault)
    {
        var reader = new FieldReader(bytes);
        var kind = reader.Kind(1, DispatchCommandKind.AttemptSaved);
        var command = DispatchCommand.ReadFields(ref reader, kind);
        fault = reader.Fault ?? "";
        return command;
    }
}

/// <summary>The encoded numbers of <see cref="DispatchCommand"/>. Add new ones at the end.</summary>
internal enum DispatchCommandKind : byte
{
    SlotReserved, SlotRefused, SlotStarted, SlotCancelled, ReservationExpired, SlotForgotten,
    AttemptStarted, AttemptEnded, KeysExpired, BudgetShared, RetryGranted, RetryDenied, AttemptSaved,
}
