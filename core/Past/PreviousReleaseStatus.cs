using Hyperscale.Det.Kernel.Wire;

namespace Hyperscale.Det.Protocol.JobCodec;

public static partial class JobFields
{
    /// <summary>Without these flags, a gate of 0.11.1 would judge a status by the rules of 0.1.0.</summary>
    private static void WriteRulesOfVerdict(FieldWriter writer)
    {
        writer.Flag(23, true);
        writer.Flag(25, true);
        writer.Flag(28, true);
    }
}
