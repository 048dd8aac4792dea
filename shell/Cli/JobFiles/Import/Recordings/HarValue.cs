using System.Globalization;
using System.Text.Json;

namespace Hyperscale.Det.Shell.Cli.JobFiles.Import.Recordings;

/// <summary>A value of a HAR file. Recorders leave out what they like, so a missing one is empty.</summary>
internal readonly struct HarValue(JsonElement element)
{
    public HarValue this[string name] =>
        element.ValueKind == JsonValueKind.Object && element.TryGetProperty(name, out var value)
            ? new HarValue(value)
            : default;

    public JsonValueKind Kind => element.ValueKind;

    public IEnumerable<HarValue> Items =>
        Kind == JsonValueKind.Array ? element.EnumerateArray().Select(item => new HarValue(item)) : [];

    /// <summary>The names and values of a list, such as headers.</summary>
    public IEnumerable<(string Name, string Value)> Pairs =>
        Items.Select(item => (item["name"].Text ?? "", item["value"].Text ?? ""));

    public double? Number =>
        double.TryParse(Text, NumberStyles.Float, CultureInfo.InvariantCulture, out var number)
        && double.IsFinite(number) ? number : null;

    /// <summary>Null if it is missing, or has half a character, as recordings of binary data do.</summary>
    public string? Text
    {
        get
        {
            try
            {
                return Kind is JsonValueKind.Undefined or JsonValueKind.Null ? null
                    : Kind == JsonValueKind.String ? element.GetString() : element.GetRawText();
            }
            catch (InvalidOperationException)
            {
                return null;
            }
        }
    }
}
