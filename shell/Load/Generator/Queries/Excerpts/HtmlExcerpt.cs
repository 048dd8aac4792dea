using System.Buffers;
using System.Text;

namespace Hyperscale.Det.Shell.Load.Generator.Queries.Excerpts;

/// <summary>What a rule does with the elements that it selects.</summary>
internal enum ElementUse : byte { Attribute, Text, Click }

/// <summary>A shorter page, in which a selector finds the same as in the whole one.</summary>
internal sealed class HtmlExcerpt
{
    private readonly HtmlOutline _outline;
    private readonly Kept[] _kept;
    private int _candidates;

    // The end of the last form whose fields are kept.
    private int _formsEnd;

    private HtmlExcerpt(HtmlOutline outline) =>
        (_outline, _kept) = (outline, new Kept[outline.Elements.Length]);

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
        var rest = outline.Page.AsSpan(outline.Rest);
        if (HtmlBytes.Contains(rest, "<body"u8) || HtmlBytes.Contains(rest, "<html"u8)) return null;

        var excerpt = new HtmlExcerpt(outline);
        if (use == ElementUse.Click && excerpt.HasFieldThatNamesForm()) return null;
        // The rest may move elements, and so change which match is the first.
        if (!excerpt.TryKeepCandidates(needs, use, outline.IsComplete ? countMax : int.MaxValue)) return null;

        if (!outline.IsComplete) excerpt.KeepOpen(use);
        if (excerpt.MayMatch)
            excerpt.KeepAround(needs, keepsAll: needs.NamesParent || use == ElementUse.Click);
        return excerpt;
    }

    public string Write()
    {
        var (html, open, written) = (new ArrayBufferWriter<byte>(1024), new Stack<int>(), 0);
        var (page, rest) = (_outline.Page, _outline.Rest);
        // The doctype decides how classes are compared.
        html.Write(page.AsSpan(0, Elements.IsEmpty ? rest : Elements[0].Start));
        for (var i = 0; i < _kept.Length; i++)
        {
            if (_kept[i] == Kept.Not || Elements[i].Start < written) continue;

            ref readonly var element = ref Elements[i];
            WriteEnds(html, open, until: element.Start);
            written = Math.Min(_kept[i] == Kept.Whole ? element.End : element.EndOfTag, rest);
            html.Write(written == element.Start ? "<body>"u8 : page.AsSpan(element.Start..written));
            if (written < element.End || element.LacksEndTag) open.Push(i);
        }

        WriteEnds(html, open, until: rest);
        html.Write(page.AsSpan(rest));
        return Encoding.UTF8.GetString(html.WrittenSpan);
    }

    private void WriteEnds(ArrayBufferWriter<byte> html, Stack<int> open, int until)
    {
        while (open.TryPeek(out var last) && Elements[last].End <= until)
        {
            var name = Elements[open.Pop()].Start + 1;
            html.Write("</"u8);
            html.Write(_outline.Page.AsSpan(name..HtmlBytes.FindEndOfName(_outline.Page, name)));
            html.Write(">"u8);
        }
    }

    private bool TryKeepCandidates(SelectorNeeds needs, ElementUse use, int countMax)
    {
        for (var i = 0; i < _kept.Length && !IsPartial; i++)
        {
            if (!Meets(Elements[i], needs.Matched)) continue;
            if (Elements[i].Tag.Is(TagKinds.Frame)) return false;

            IsPartial = ++_candidates > countMax && Elements[i].Start >= _formsEnd;
            if (IsPartial) break;

            if (_kept[i] == Kept.Not) _kept[i] = use == ElementUse.Text ? Kept.Whole : Kept.Tags;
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

    private void KeepAround(SelectorNeeds needs, bool keepsAll)
    {
        var hasKept = new bool[_kept.Length];
        var elements = Elements;
        for (var i = _kept.Length - 1; i >= 0; i--)
        {
            ref readonly var element = ref elements[i];
            var isNeeded = hasKept[i]
                ? keepsAll || element.Tag.Is(TagKinds.Context) || Meets(element, needs.Around)
                : element.Tag.Is(TagKinds.Frame);
            if (isNeeded && _kept[i] == Kept.Not) _kept[i] = Kept.Tags;
            if (element.Parent >= 0 && (hasKept[i] || _kept[i] != Kept.Not)) hasKept[element.Parent] = true;
        }
    }

    private bool Meets(in OutlinedElement element, TagNeeds[] choices)
    {
        foreach (var needs in choices)
            if (needs.AreMetBy(element.Key, TagOf(element))) return true;
        return false;
    }

    // Such a field can belong to any form of the page.
    private bool HasFieldThatNamesForm()
    {
        foreach (ref readonly var element in Elements)
            if (element.Tag.Is(TagKinds.Field) && HtmlBytes.Contains(TagOf(element), "form="u8)) return true;

        var rest = _outline.Page.AsSpan(_outline.Rest);
        return HtmlBytes.Contains(rest, "form="u8) || HtmlBytes.Contains(rest, "form ="u8);
    }

    private ReadOnlySpan<byte> TagOf(in OutlinedElement element) =>
        _outline.Page.AsSpan(element.Start..element.EndOfTag);
}
