using System.Text;
using Hyperscale.Det.Shell.Load.Generator.Http2.Hpack;

namespace Hyperscale.Det.Tests.Shell.Load.Generator.Http2;

/// <summary>Shows a header block as <c>name: value|name: value</c>.</summary>
internal sealed class HeaderList : IHeaderSink
{
    private readonly List<string> _headers = [];

    /// <summary>Null if the block is refused.</summary>
    public static string? Of(HpackDecoder decoder, ReadOnlySpan<byte> block)
    {
        var list = new HeaderList();
        return decoder.TryDecode(block, list) ? string.Join('|', list._headers) : null;
    }

    public void Take(ReadOnlySpan<byte> name, ReadOnlySpan<byte> value) =>
        _headers.Add($"{Encoding.Latin1.GetString(name)}: {Encoding.Latin1.GetString(value)}");
}
