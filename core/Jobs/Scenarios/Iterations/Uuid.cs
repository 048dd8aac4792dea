using System.Globalization;

namespace Hyperscale.Det.Jobs.Scenarios.Iterations;

/// <summary>A random UUID, version 4 (RFC 9562), of 128 given bits.</summary>
internal readonly record struct Uuid(ulong High, ulong Low)
{
    public override string ToString()
    {
        var high = (High & ~0xF000UL) | 0x4000UL;
        var low = (Low & ~(3UL << 62)) | (2UL << 62);
        var text = string.Create(CultureInfo.InvariantCulture, $"{high:x16}{low:x16}");
        return $"{text[..8]}-{text[8..12]}-{text[12..16]}-{text[16..20]}-{text[20..]}";
    }
}
