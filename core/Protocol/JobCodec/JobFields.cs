using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Wire;

namespace Hyperscale.Det.Protocol.JobCodec;

/// <summary>Encodes the parts of the job model that need more than declared fields: what holds a scenario,
/// which is sent as text, and results that must be made to fit.</summary>
/// <remarks>Every value that was read is within <see cref="JobLimits"/>; after a fault it is null. Never use
/// a field number for something else.</remarks>
public static partial class JobFields
{
    /// <summary>A value's digest for fingerprints, and its encoded size.</summary>
    internal static (ulong Digest, long Bytes) Measure<T>(T value, Action<FieldWriter, T> write)
    {
        var writer = new FieldWriter();
        write(writer, value);
        var digest = default(Fingerprint);
        digest.Add(writer.Written);
        return (digest.Value, writer.Length);
    }
}
