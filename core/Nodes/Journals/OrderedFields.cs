using Hyperscale.Det.Kernel.Wire;

namespace Hyperscale.Det.Nodes.Journals;

/// <summary>Reads fields that were written in the order of their numbers. New fields go last.</summary>
internal static class OrderedFields
{
    /// <summary>Moves to the next field if it has this number.</summary>
    public static bool Has(this ref FieldReader reader, int field)
    {
        var ahead = reader;
        return ahead.Next(out var next) && next == field && reader.Next(out _);
    }

    /// <summary>Moves to the next field, which must have this number.</summary>
    public static ref FieldReader At(this ref FieldReader reader, int field)
    {
        if (!reader.Has(field)) reader.Fail($"field {field} is missing");
        return ref reader;
    }

    /// <summary>Reads a list. Only the size of the entry limits its length.</summary>
    public static List<T> All<T>(this ref FieldReader reader, int field, string name, FieldsReader<T> read)
    {
        var list = new List<T>();
        while (reader.Has(field))
            if (reader.Nested(name, read) is { } element) list.Add(element);
        return list;
    }
}
