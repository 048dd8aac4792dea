using System.Collections;

namespace Hyperscale.Det.Kernel.Declarations;

/// <summary>Which minor versions of the protocol have brought the fields that a job uses.</summary>
/// <param name="Minors">One bit for each.</param>
/// <param name="Field">One of the newest fields; null if every version knows them all.</param>
public readonly record struct ProtocolNeed(ulong Minors, string? Field)
{
    /// <summary>Older nodes would refuse the job, or ignore a part of it.</summary>
    public int Minor => (int)ulong.Log2(Minors);

    public bool Has(int minor) => (Minors & (1UL << minor)) != 0;

    public ProtocolNeed With(int minor, string field) =>
        new(Minors | (1UL << minor), minor > Minor ? field : Field);

    /// <summary>Adds the fields that are written for a block, or for the blocks in a list or map.</summary>
    public ProtocolNeed With(object? value, IJobBlock? around = null)
    {
        var need = this;
        if (value is MapEntry entry) return With(entry.Value, around);
        if (value is IEnumerable items and not string)
            foreach (var item in items) need = need.With(item, around);
        if (value is not IJobBlock block) return need;
        var fields = block.Fields.Own;
        for (var i = 0; i < fields.Length; i++)
        {
            var since = block.SinceOf(i);
            if (since == 0 && fields[i].Inner is null) continue;
            if (BlockWriter.ValueOf(block, i, around) is { } own)
                need = need.With(since, fields[i].Name).With(own, block);
        }

        return need;
    }
}
