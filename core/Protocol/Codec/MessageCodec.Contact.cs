using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Wire;

namespace Hyperscale.Det.Protocol.Codec;

// Encodes the questions whether a slot is still wanted.
public static partial class MessageCodec
{
    private static void Write(FieldWriter writer, Message.SlotHeld held)
    {
        Write(writer, held.Slot);
        writer.Bits(2, held.Boot.Value);
        writer.Number(3, held.Question);
        if (held.Cores is not { } cores) return;
        WriteDuration(writer, 4, cores.Wait);
        writer.Number(5, cores.Ahead);
    }

    private static Message.SlotHeld? ReadSlotHeld(ref FieldReader reader)
    {
        SlotKey slot = default;
        BootId boot = default;
        var question = 0L;
        Duration? wait = null;
        var ahead = 0;
        while (reader.Next(out var field))
        {
            switch (field)
            {
                case 1: slot = ReadSlot(ref reader); break;
                case 2: boot = new BootId(reader.Bits("boot")); break;
                case 3: question = reader.Number("question", 0); break;
                case 4: wait = ReadDuration(ref reader, "wait"); break;
                case 5: ahead = reader.Integer("ahead", 0, int.MaxValue); break;
                default: break;
            }
        }

        reader.Require(1, "slot");
        reader.Require(2, "boot");
        reader.Require(3, "question");
        if (reader.Fault is not null) return null;
        return new Message.SlotHeld(slot, boot, question)
        {
            Cores = wait is { } cores ? new CoreWait(cores, ahead) : null,
        };
    }

    private static void Write(FieldWriter writer, Message.SlotWanted wanted)
    {
        Write(writer, wanted.Slot, wanted.Fence);
        writer.Bits(3, wanted.Boot.Value);
        writer.Number(4, wanted.Question);
        if (wanted.IsStuck) writer.Flag(5, true);
        if (wanted.OthersIn > Duration.Zero) WriteDuration(writer, 6, wanted.OthersIn);
    }

    private static Message.SlotWanted? ReadSlotWanted(ref FieldReader reader)
    {
        SlotKey slot = default;
        BootId boot = default;
        long fence = 0, question = 0;
        var (isStuck, othersIn) = (false, Duration.Zero);
        while (reader.Next(out var field))
        {
            switch (field)
            {
                case 1: slot = ReadSlot(ref reader); break;
                case 2: fence = ReadFence(ref reader); break;
                case 3: boot = new BootId(reader.Bits("boot")); break;
                case 4: question = reader.Number("question", 0); break;
                case 5: isStuck = reader.Flag("isStuck"); break;
                case 6: othersIn = ReadDuration(ref reader, "othersIn"); break;
                default: break;
            }
        }

        reader.Require(1, "slot");
        reader.Require(2, "fence");
        reader.Require(3, "boot");
        reader.Require(4, "question");
        return reader.Fault is null
            ? new Message.SlotWanted(slot, fence, boot, question) { IsStuck = isStuck, OthersIn = othersIn }
            : null;
    }
}
