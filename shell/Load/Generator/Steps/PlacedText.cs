using System.Net;
using System.Text;
using Hyperscale.Det.Jobs.Scenarios;
using Hyperscale.Det.Shell.Load.Generator.Http;

namespace Hyperscale.Det.Shell.Load.Generator.Steps;

/// <summary>A text of a request in bytes, with values escaped for their place.</summary>
internal sealed class PlacedText
{
    private readonly (byte[]? Text, int Slot, Func<string, string>? Escape)[] _parts;

    public PlacedText(SlotText text, TextPlace place)
    {
        _parts = [.. text.Parts.Zip(ValuePlaces.Of(text, place), (part, escape) =>
        {
            var known = part.Text is null ? null : escape?.Invoke(part.Text) ?? AsWritten(part.Text, place);
            return (known is null ? null : Encoding.UTF8.GetBytes(known), part.Slot, escape);
        })];
        if (_parts.All(part => part.Text is not null)) Fixed = [.. _parts.SelectMany(part => part.Text!)];
    }

    /// <summary>Bytes as they are.</summary>
    public PlacedText(byte[] bytes) => (_parts, Fixed) = ([], bytes);

    /// <summary>The text, if it has no values.</summary>
    public byte[]? Fixed { get; }

    public void WriteTo(ByteBuffer buffer, IReadOnlyList<string> values)
    {
        if (Fixed is not null)
        {
            buffer.Add(Fixed);
            return;
        }

        foreach (var (text, slot, escape) in _parts)
        {
            if (text is not null) buffer.Add(text);
            else buffer.Add(escape!(values[slot]));
        }
    }

    // Texts of a URL stay as their user wrote them, but for what no request can have; fields of forms are
    // texts.
    private static string AsWritten(string text, TextPlace place) =>
        place == TextPlace.Url ? RequestTarget.Encoded(text)
        : place == TextPlace.Field ? WebUtility.UrlEncode(text)
        : text;
}
