using Hyperscale.Det.Kernel.Wire;

namespace Hyperscale.Det.Foundations.Replication;

public abstract partial record VsrRecord
{
    public sealed partial record DiskLost
    {
        // Old records lack the life of the disk.
        internal DiskLost AfterRead(ref FieldReader reader) =>
            reader.HasSeen(11) ? this : this with { DiskLife = Incarnation };
    }
}

public sealed partial record ClusterHistory
{
    /// <summary>The mark of a node that had data before releases drew marks.</summary>
    public const long Inherited = 1;
}
