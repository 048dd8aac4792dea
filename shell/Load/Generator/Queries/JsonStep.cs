using System.Globalization;
using System.Text;
using System.Text.Json;

namespace Hyperscale.Det.Shell.Load.Generator.Queries;

/// <summary>Leads to a member of an object, or without a name to an item of a list.</summary>
internal sealed class JsonStep(string? name, int index)
{
    private readonly byte[]? _name = name is null ? null : Encoding.UTF8.GetBytes(name);

    public static JsonStep Parse(string written) => char.IsAsciiDigit(written[0])
        ? new JsonStep(null, int.Parse(written, CultureInfo.InvariantCulture))
        : new JsonStep(written, 0);

    /// <summary>Undefined if there is none. Of two members with the name, it takes the first, as a simple
    /// path does.</summary>
    public JsonElement Follow(JsonElement value)
    {
        if (_name is null)
        {
            var length = value.ValueKind == JsonValueKind.Array ? value.GetArrayLength() : 0;
            var place = index < 0 ? length + index : index;
            return place >= 0 && place < length ? value[place] : default;
        }

        if (value.ValueKind != JsonValueKind.Object) return default;

        foreach (var property in value.EnumerateObject())
            if (property.NameEquals(_name)) return property.Value;
        return default;
    }
}
