using System.Buffers;

namespace Hyperscale.Det.Shell.Load.Generator.Queries.Excerpts;

/// <summary>The place of an element in a page.</summary>
/// <param name="Parent">Its number; -1 without one.</param>
/// <param name="Within">The kinds of it and of the elements around it.</param>
internal record struct OutlinedElement(
    HtmlTag Tag, ulong Key, int Start, int EndOfTag, int Parent, TagKinds Within)
{
    public const int Open = int.MaxValue;

    /// <summary>After its end tag, or before what has ended it.</summary>
    public int End { get; set; } = Open;

    public bool LacksEndTag { get; set; }
}

/// <summary>The elements of a page, as far as each simply stands within the one that is open.</summary>
/// <remarks>It stops at the first tag that a parser would move, drop or repair. Up to there, whole elements
/// can be left out, and the parser still builds the others in the same way.</remarks>
internal sealed class HtmlOutline
{
    private const TagKinds NeverInItself = TagKinds.Link | TagKinds.Button | TagKinds.Form | TagKinds.Heading;

    // What is deeper goes to the library, which has the limit for pages.
    private const int DepthMax = 256;

    // A tag can imply further elements, and the text after it a body.
    private const int ElementsOfTagMax = 4;

    private static readonly HtmlTag Body = HtmlTag.Find(HtmlTag.KeyOf("body"));
    private static readonly HtmlTag Table = HtmlTag.Find(HtmlTag.KeyOf("table"));
    private static readonly HtmlTag Rows = HtmlTag.Find(HtmlTag.KeyOf("tbody"));
    private static readonly HtmlTag Row = HtmlTag.Find(HtmlTag.KeyOf("tr"));

    private static readonly ulong[] WithHtmlInSvg =
        [HtmlTag.KeyOf("foreignobject"), HtmlTag.KeyOf("desc"), HtmlTag.KeyOf("title")];

    private readonly ArraySegment<byte> _page;
    private readonly OutlinedElement[] _elements;
    private int _count;
    private int _open = -1;
    private int _depth;
    private bool _isAfterHead;
    private bool _isInBody;

    public HtmlOutline(ArraySegment<byte> bytes)
    {
        ReadOnlySpan<byte> page = _page = bytes;
        // The outline stops when it is full, which takes a page of hardly anything but tags.
        var tags = Math.Min(page.Count((byte)'<'), page.Length / 8);
        _elements = ArrayPool<OutlinedElement>.Shared.Rent(tags + (2 * ElementsOfTagMax));
        while ((page[Rest..] is [(byte)'<', ..] ? 0 : page[Rest..].IndexOf((byte)'<')) is >= 0 and var gap)
        {
            TakeText(Rest, gap);
            Rest += gap;
            if (Take(page, Rest) is not (>= 0 and var next)) return;
            Rest = next;
        }

        TakeText(Rest, page.Length - Rest);
        Rest = page.Length;
    }

    public ReadOnlySpan<byte> Page => _page;

    /// <summary>In the order of their starts. An element that the page only implies has a tag without bytes.
    /// </summary>
    public ReadOnlySpan<OutlinedElement> Elements => _elements.AsSpan(0, _count);

    /// <summary>Where the outline stops.</summary>
    public int Rest { get; }

    /// <summary>Whether it has reached the end of the page.</summary>
    public bool IsComplete => Rest == Page.Length;

    /// <summary>Whether the parser takes an image out of a <c>noscript</c> in the head.</summary>
    public bool HasMovedImage { get; private set; }

    private HtmlTag OpenTag => _open < 0 ? HtmlTag.Plain : _elements[_open].Tag;

    private TagKinds Within => _open < 0 ? TagKinds.None : _elements[_open].Within;

    public void Release() => ArrayPool<OutlinedElement>.Shared.Return(_elements);

    private void TakeText(int from, int length)
    {
        if (!_isInBody && Page.Slice(from, length).ContainsAnyExcept(HtmlBytes.Blanks)) BeginBody(from);
    }

    private void BeginBody(int at)
    {
        if (!_isInBody) _elements[_count++] = new(Body, 0, at, at, Parent: -1, TagKinds.None) { End = at };
        _isInBody = true;
    }

    /// <returns>The place after the tag; -1 if the outline stops before it.</returns>
    private int Take(ReadOnlySpan<byte> page, int at)
    {
        if (at + 2 >= page.Length || _count + ElementsOfTagMax > _elements.Length) return -1;
        if (page[at + 1] is (byte)'!' or (byte)'?') return HtmlBytes.FindEndOfComment(page, at);

        var isEnd = page[at + 1] == '/';
        var name = at + (isEnd ? 2 : 1);
        if (!char.IsAsciiLetter((char)page[name])) return _isInBody && !isEnd ? at + 1 : -1;
        if (HtmlBytes.FindEndOfName(page, name) is not (>= 0 and var endOfName)) return -1;
        if (HtmlBytes.FindEndOfTag(page, endOfName, out var isSelfClosing) is not (>= 0 and var end))
            return -1;

        var key = HtmlTag.KeyOf(page[name..endOfName]);
        if (isEnd) return TryEnd(key, at, end) ? end : -1;

        var tag = HtmlTag.Find(key);
        var element = new OutlinedElement(tag, key, at, end, Parent: -1, tag.Kinds);
        if (tag.Is(TagKinds.Frame)) return TryTakeFrame(element, isEnd: false) ? end : -1;
        var isInSvg = (Within & TagKinds.Svg) != 0;
        return isInSvg ? BeginInSvg(element, isSelfClosing) : Begin(element, isSelfClosing);
    }

    private int Begin(in OutlinedElement element, bool isSelfClosing)
    {
        var tag = element.Tag;
        if (tag.Is(TagKinds.Odd) || tag.Is(Within & NeverInItself) || _depth >= DepthMax)
            return -1;

        EndBefore(element);
        if (tag == Row && OpenTag == Table)
            Add(new(Rows, HtmlTag.KeyOf("tbody"u8), element.Start, element.Start, _open, default), false);
        var isPlaced = tag.Parents.Length > 0 ? Has(tag.Parents, OpenTag) : !OpenTag.Is(TagKinds.Strict);
        if (!isPlaced || (tag.Is(TagKinds.Block) && (Within & TagKinds.Paragraph) != 0)) return -1;
        // In the head, only a noscript stays open.
        if (!_isInBody && _open >= 0 && tag.Name is not ("img" or "link" or "meta" or "style")) return -1;
        HasMovedImage |= !_isInBody && _open >= 0 && tag.Name == "img";

        var next = tag.Is(TagKinds.Raw)
            ? HtmlBytes.FindEndOfRawText(Page, element.EndOfTag, tag.Name)
            : element.EndOfTag;
        if (next < 0) return -1;
        if (!_isInBody && (!tag.Is(TagKinds.OfHead) || (_isAfterHead && tag.Name == "noscript")))
            BeginBody(element.Start);
        Add(element, isEmpty: tag.Is(TagKinds.Void) || (isSelfClosing && tag.Is(TagKinds.Svg)));
        return next;
    }

    // The start of a row ends the open paragraph, cell and row.
    private void EndBefore(in OutlinedElement next)
    {
        for (var outer = _open; outer >= 0 && _elements[outer].Tag.Enders.Length > 0;)
        {
            var isEnded = Has(_elements[outer].Tag.Enders, next.Tag);
            outer = _elements[outer].Parent;
            while (isEnded && _open != outer) Close(next.Start, lacksEndTag: true);
        }
    }

    private int BeginInSvg(OutlinedElement element, bool isSelfClosing)
    {
        var isOfHtml = element.Tag.Is(TagKinds.Block | TagKinds.OfText);
        if (isOfHtml || WithHtmlInSvg.Contains(_elements[_open].Key) || _depth >= DepthMax)
            return -1;

        Add(element with { Tag = HtmlTag.Plain, Within = TagKinds.None }, isSelfClosing);
        return element.EndOfTag;
    }

    private bool TryTakeFrame(OutlinedElement element, bool isEnd)
    {
        // Pages often leave their last paragraph open.
        if (_isInBody) return isEnd && (Within & TagKinds.Svg) == 0;
        if (_open >= 0) return false;

        if (element.Tag.Name == "head") _isAfterHead |= isEnd;
        else if (isEnd) BeginBody(element.Start);
        else _isInBody |= element.Tag == Body;
        if (!isEnd || !_isInBody) _elements[_count++] = element with { End = element.EndOfTag };
        return true;
    }

    private bool TryEnd(ulong key, int start, int end)
    {
        if (_open < 0 || _elements[_open].Key != key)
        {
            var tag = HtmlTag.Find(key);
            if (tag.Is(TagKinds.Frame))
                return TryTakeFrame(new(tag, key, start, end, Parent: -1, TagKinds.None), isEnd: true);

            var ended = _open;
            while (ended >= 0 && _elements[ended] is { Tag.Enders.Length: > 0 } inner && inner.Key != key)
                ended = inner.Parent;
            if (ended < 0 || _elements[ended].Key != key || !tag.Is(TagKinds.Block | TagKinds.Strict))
                return false;
            while (_open != ended) Close(start, lacksEndTag: true);
        }

        Close(end, lacksEndTag: false);
        return true;
    }

    private void Add(in OutlinedElement element, bool isEmpty)
    {
        var end = isEmpty ? element.EndOfTag : OutlinedElement.Open;
        _elements[_count++] = element with { Parent = _open, Within = Within | element.Within, End = end };
        if (!isEmpty) (_open, _depth) = (_count - 1, _depth + 1);
    }

    private void Close(int end, bool lacksEndTag)
    {
        ref var element = ref _elements[_open];
        (element.End, element.LacksEndTag) = (end, lacksEndTag);
        (_open, _depth) = (element.Parent, _depth - 1);
    }

    private static bool Has(HtmlTag[] tags, HtmlTag wanted)
    {
        foreach (var tag in tags)
            if (tag == wanted) return true;
        return false;
    }
}
