using System.Buffers;
using System.Text;

namespace Hyperscale.Det.Shell.Load.Generator.Queries.Excerpts;

/// <summary>What a rule does with the elements that it selects.</summary>
internal enum ElementUse : byte { Attribute, Text, Click }

/// <summary>A shorter page, in which a selector finds the same as in the whole one.</summary>
internal sealed class HtmlExcerpt
{
    private readonly HtmlOutline _outline;
    private readonly SelectorNeeds _needs;
    private readonly SiblingPlaces? _places;
    private readonly Kept[] _kept;
    private int _candidates;

    // The end of the last form whose fields are kept.
    private int _formsEnd;

    private HtmlExcerpt(HtmlOutline outline, SelectorNeeds needs)
    {
        (_outline, _needs, _kept) = (outline, needs, new Kept[outline.Elements.Length]);
        _places = needs.NamesPlaces ? new SiblingPlaces(outline) : null;
    }

    private enum Kept : byte { Not, Tags, Whole }

    /// <summary>Whether it lacks some of the later matches.</summary>
    public bool IsPartial { get; private set; }

    public bool MayMatch => _candidates > 0 || !_outline.IsComplete;

    private ReadOnlySpan<OutlinedElement> Elements => _outline.Elements;

    /// <summary>Null if the rule needs the whole page.</summary>
    /// <param name="countMax">Of the elements that may match.</param>
    public static HtmlExcerpt? Make(HtmlOutline outline, SelectorNeeds needs, ElementUse use, int countMax)
    {
        // A late tag of these gives its attributes to the element around all others.
        var rest = outline.Page[outline.Rest..];
        if (HtmlBytes.Contains(rest, "<body"u8) || HtmlBytes.Contains(rest, "<html"u8)) return null;
        if (needs.NamesPlaces && (!outline.IsComplete || outline.HasMovedImage)) return null;

        var excerpt = new HtmlExcerpt(outline, needs);
        if (use == ElementUse.Click && excerpt.HasFieldThatNamesForm()) return null;
        // The rest may move elements, and so change which match is the first. Siblings may match too.
        var mayStop = outline.IsComplete && !needs.NamesPlaces;
        if (!excerpt.TryKeepCandidates(use, mayStop ? countMax : int.MaxValue)) return null;
        if (!excerpt.MayMatch) return excerpt;

        if (!outline.IsComplete) excerpt.KeepOpen(use);
        excerpt.KeepAround(keepsAll: needs.NamesParent || needs.NamesPlaces || use == ElementUse.Click);
        foreach (var part in needs.Matched.Concat(needs.Around).Where(part => part.Place != 0))
            excerpt.KeepSiblings(part);
        return excerpt;
    }

    public string Write()
    {
        var (html, open, written) = (new ArrayBufferWriter<byte>(1024), new Stack<int>(), 0);
        var page = _outline.Page;
        var rest = _outline.Rest;
        // The doctype decides how classes are compared.
        html.Write(page[..(Elements.IsEmpty ? rest : Elements[0].Start)]);
        for (var i = 0; i < _kept.Length; i++)
        {
            if (_kept[i] == Kept.Not || Elements[i].Start < written) continue;

            ref readonly var element = ref Elements[i];
            WriteEnds(html, open, until: element.Start);
            written = Math.Min(_kept[i] == Kept.Whole ? element.End : element.EndOfTag, rest);
            if (element.EndOfTag == element.Start) WriteTag(html, "<"u8, element);
            html.Write(page[element.Start..written]);
            if (written < element.End || element.LacksEndTag) open.Push(i);
        }

        WriteEnds(html, open, until: rest);
        html.Write(page[rest..]);
        return Encoding.UTF8.GetString(html.WrittenSpan);
    }

    private void WriteEnds(ArrayBufferWriter<byte> html, Stack<int> open, int until)
    {
        while (open.TryPeek(out var last) && Elements[last].End <= until)
            WriteTag(html, "</"u8, Elements[open.Pop()]);
    }

    private void WriteTag(ArrayBufferWriter<byte> html, ReadOnlySpan<byte> start, in OutlinedElement element)
    {
        var tag = TagOf(element);
        html.Write(start);
        if (tag.IsEmpty) Encoding.ASCII.GetBytes(element.Tag.Name, html);
        else html.Write(tag[1..HtmlBytes.FindEndOfName(tag, 1)]);
        html.Write(">"u8);
    }

    private bool TryKeepCandidates(ElementUse use, int countMax)
    {
        for (var i = 0; i < _kept.Length && !IsPartial; i++)
        {
            if (!Meets(i, _needs.Matched)) continue;
            if (Elements[i].Tag.Is(TagKinds.Frame)) return false;
            if (_needs is { NamesPlaces: true, NamesSiblings: false, Matched: [_] } && !IsPlacedWithin(i))
                continue;

            IsPartial = ++_candidates > countMax && Elements[i].Start >= _formsEnd;
            if (IsPartial) break;

            var needsContent = use == ElementUse.Text || _needs.NamesContent;
            if (_kept[i] == Kept.Not) _kept[i] = needsContent ? Kept.Whole : Kept.Tags;
            if (use == ElementUse.Click && Elements[i].Start >= _formsEnd) KeepFormOf(i);
        }

        return true;
    }

    // The rest of the page goes on in these.
    private void KeepOpen(ElementUse use)
    {
        for (var i = 0; i < _kept.Length; i++)
        {
            if (Elements[i].End != OutlinedElement.Open) continue;
            if (_kept[i] == Kept.Not) _kept[i] = Kept.Tags;
            if (use == ElementUse.Click && Elements[i].Tag.Is(TagKinds.Form)) KeepFormOf(i);
        }
    }

    private void KeepFormOf(int number)
    {
        if ((Elements[number].Within & TagKinds.Form) == 0) return;

        var form = number;
        while (!Elements[form].Tag.Is(TagKinds.Form)) form = Elements[form].Parent;
        _formsEnd = Elements[form].End;
        for (var i = form + 1; i < _kept.Length && Elements[i].Start < _formsEnd; i++)
            if (Elements[i].Tag.Is(TagKinds.Field)) _kept[i] = Kept.Whole;
    }

    private void KeepAround(bool keepsAll)
    {
        var hasKept = new bool[_kept.Length];
        var elements = Elements;
        for (var i = _kept.Length - 1; i >= 0; i--)
        {
            ref readonly var element = ref elements[i];
            var isNeeded = hasKept[i]
                ? keepsAll || element.Tag.Is(TagKinds.Context) || Meets(i, _needs.Around)
                : element.Tag.Is(TagKinds.Frame);
            if (isNeeded && _kept[i] == Kept.Not) _kept[i] = Kept.Tags;
            if (element.Parent >= 0 && (hasKept[i] || _kept[i] != Kept.Not)) hasKept[element.Parent] = true;
        }
    }

    private void KeepSiblings(TagNeeds part)
    {
        var parents = new HashSet<int>();
        for (var i = 0; i < _kept.Length; i++)
        {
            if (_kept[i] != Kept.Not && part.AreMetBy(Elements[i].Key, TagOf(Elements[i])))
                parents.Add(Elements[i].Parent);
        }

        for (var i = 0; i < _kept.Length; i++)
        {
            var isNeeded = _places!.Decides(i, part.Place) && parents.Contains(Elements[i].Parent);
            if (isNeeded && _kept[i] == Kept.Not) _kept[i] = Kept.Tags;
        }
    }

    // Of all inputs, only those of one row can match "tr:last-child input".
    private bool IsPlacedWithin(int number)
    {
        foreach (var part in _needs.Around)
        {
            if (part.Place == 0 || part.Name == "") continue;

            var outer = Elements[number].Parent;
            while (outer >= 0 && !Meets(outer, part)) outer = Elements[outer].Parent;
            if (outer < 0) return false;
        }

        return true;
    }

    private bool Meets(int number, params ReadOnlySpan<TagNeeds> choices)
    {
        ref readonly var element = ref Elements[number];
        foreach (var part in choices)
        {
            if (part.AreMetBy(element.Key, TagOf(element))
                && (part.Place == 0 || _places!.MayBeAt(number, part.Place))) return true;
        }

        return false;
    }

    // Such a field can belong to any form of the page.
    private bool HasFieldThatNamesForm()
    {
        foreach (ref readonly var element in Elements)
            if (element.Tag.Is(TagKinds.Field) && HtmlBytes.Contains(TagOf(element), "form="u8)) return true;

        var rest = _outline.Page[_outline.Rest..];
        return HtmlBytes.Contains(rest, "form="u8) || HtmlBytes.Contains(rest, "form ="u8);
    }

    private ReadOnlySpan<byte> TagOf(in OutlinedElement element) =>
        _outline.Page[element.Start..element.EndOfTag];
}
