using Hyperscale.Det.Kernel.Ids;
using Hyperscale.Det.Kernel.Wire;
using Hyperscale.Det.Protocol.JobCodec;

namespace Hyperscale.Det.Protocol;

/// <summary>Writes a slot's progress by hand, because its workflows together have to fit the message.
/// </summary>
internal static class ProgressCodec
{
    public static void Write(FieldWriter writer, Message.SlotProgressed progressed)
    {
        writer.Nested(1, progressed.Slot, SlotKey.Write);
        writer.Bits(2, progressed.Boot.Value);
        writer.Number(3, progressed.Revision);
        JobFields.Write(writer, 4, progressed.Workflows);
        writer.Number(5, progressed.View);
    }
}
