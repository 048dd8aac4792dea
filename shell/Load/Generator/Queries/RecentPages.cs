using System.Buffers;
using Hyperscale.Det.Jobs.Scenarios.Bodies;

namespace Hyperscale.Det.Shell.Load.Generator.Queries;

/// <summary>Keeps the assets of the last pages that one thread has read, so an equal page is not read again.
/// Reading a page costs as much as ten requests, and many users get the same page.</summary>
internal sealed class RecentPages
{
    private const int CountMax = 8;
    private const int BytesMax = 256 * 1024;

    // The last one used comes last.
    private readonly List<Page> _pages = [];

    /// <inheritdoc cref="IResponseQueries.FindAssets"/>
    public string? FindAssets(ReadOnlySpan<byte> body, List<NamedAsset> found)
    {
        if (body.Length > BytesMax) return AssetFinder.Find(body, found);
        var page = TakeEqual(body) ?? Read(body);
        _pages.Add(page);
        found.AddRange(page.Assets);
        return page.Base;
    }

    private Page? TakeEqual(ReadOnlySpan<byte> body)
    {
        for (var i = _pages.Count - 1; i >= 0; i--)
            if (_pages[i].Body.WrittenSpan.SequenceEqual(body)) return TakeAt(i);
        return null;
    }

    private Page Read(ReadOnlySpan<byte> body)
    {
        var page = _pages.Count == CountMax ? TakeAt(0) : new Page();
        page.Body.ResetWrittenCount();
        page.Body.Write(body);
        page.Assets.Clear();
        page.Base = AssetFinder.Find(body, page.Assets);
        return page;
    }

    private Page TakeAt(int index)
    {
        var page = _pages[index];
        _pages.RemoveAt(index);
        return page;
    }

    private sealed class Page
    {
        public ArrayBufferWriter<byte> Body { get; } = new();

        public List<NamedAsset> Assets { get; } = [];

        public string? Base { get; set; }
    }
}
