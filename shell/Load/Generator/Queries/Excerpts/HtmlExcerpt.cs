using System.Buffers;
using System.Text;

namespace Hyperscale.Det.Shell.Load.Generator.Queries.Excerpts;

/// <summary>What a rule does with the elements that it selects.</summary>
internal enum ElementUse : byte { Attribute, Text, Click }

/// <summary>A shorter page, in which a selector finds the same as in the whole one.</summary>
/// <param name="IsPartial">Whether it lacks some of the later matches.</param>
internal sealed record HtmlExcerpt(string Html, bool IsPartial)
{
    private static readonly HtmlExcerpt WithoutMatch = new("", IsPartial: false);

    private enum Kept : byte { Not, Tags, Whole }

    public bool MayMatch => Html != "";

    /// <summary>Null if the rule needs the whole page.</summary>
    /// <param name="countMax">Of the elements that may match.</param>
    public static HtmlExcerpt? Make(HtmlOutline outline, SelectorNeeds needs, ElementUse use, int countMax)
    {
        var elements = outline.Elements;
        if (use == ElementUse.Click && NamesForms(outline)) return null;
        // The rest may move elements, and so change which match is the first.
        if (outline.Rest < outline.Page.Length) countMax = int.MaxValue;

        var (kept, count, needsAllUntil) = (new Kept[elements.Length], 0, 0);
        for (var i = 0; i < elements.Length; i++)
        {
            if (!Meets(outline, i, needs.Matched)) continue;
            if (elements[i].Tag.Is(TagKinds.Frame)) return null;
            if (++count > countMax && elements[i].Start >= needsAllUntil) break;

            kept[i] = use == ElementUse.Text ? Kept.Whole : Kept.Tags;
            if (use == ElementUse.Click) needsAllUntil = KeepForm(outline, i, kept, needsAllUntil);
        }

        if (count == 0 && outline.Rest == outline.Page.Length) return WithoutMatch;
        if (use == ElementUse.Click && outline.Rest < outline.Page.Length)
        {
            for (var i = needsAllUntil = 0; i < elements.Length; i++)
                if (elements[i].End == OutlinedElement.Open) needsAllUntil = KeepForm(outline, i, kept, needsAllUntil);
        }

        KeepAround(outline, needs, kept, keepsAll: needs.NamesParent || use == ElementUse.Click);
        return new HtmlExcerpt(Write(outline, kept), IsPartial: count > countMax);
    }

    private static bool Meets(HtmlOutline outline, int number, TagNeeds[] choices)
    {
        ref readonly var element = ref outline.Elements[number];
        foreach (var needs in choices)
            if (needs.AreMetBy(element.Key, outline.Page.AsSpan(element.Start..element.EndOfTag))) return true;
        return false;
    }

    // Such a field can belong to any form of the page.
    private static bool NamesForms(HtmlOutline outline)
    {
        foreach (ref readonly var element in outline.Elements)
        {
            var tag = outline.Page.AsSpan(element.Start..element.EndOfTag);
            if (element.Tag.Is(TagKinds.Field) && HtmlBytes.Contains(tag, "form="u8)) return true;
        }

        var rest = outline.Page.AsSpan(outline.Rest);
        return HtmlBytes.Contains(rest, "form="u8) || HtmlBytes.Contains(rest, "form ="u8);
    }

    /// <summary>Keeps the fields of the form that an element is in.</summary>
    /// <returns>The end of the last form that is kept.</returns>
    private static int KeepForm(HtmlOutline outline, int number, Kept[] kept, int keptUntil)
    {
        var elements = outline.Elements;
        if (elements[number].Start < keptUntil || (elements[number].Within & TagKinds.Form) == 0)
            return keptUntil;

        var form = number;
        while (!elements[form].Tag.Is(TagKinds.Form)) form = elements[form].Parent;
        for (var i = form + 1; i < elements.Length && elements[i].Start < elements[form].End; i++)
            if (elements[i].Tag.Is(TagKinds.Field)) kept[i] = Kept.Whole;
        return elements[form].End;
    }

    private static void KeepAround(HtmlOutline outline, SelectorNeeds needs, Kept[] kept, bool keepsAll)
    {
        var elements = outline.Elements;
        var hasKept = new bool[kept.Length];
        for (var i = kept.Length - 1; i >= 0; i--)
        {
            ref readonly var element = ref elements[i];
            var isNeeded = element.End == OutlinedElement.Open || element.Tag.Is(TagKinds.Frame) || (hasKept[i]
                && (keepsAll || element.Tag.Is(TagKinds.Context) || Meets(outline, i, needs.Around)));
            if (isNeeded && kept[i] == Kept.Not) kept[i] = Kept.Tags;
            if (element.Parent >= 0 && (hasKept[i] || kept[i] != Kept.Not)) hasKept[element.Parent] = true;
        }
    }

    private static string Write(HtmlOutline outline, Kept[] kept)
    {
        var elements = outline.Elements;
        var (html, open, written) = (new ArrayBufferWriter<byte>(1024), new Stack<int>(), 0);
        // The doctype decides how classes are compared.
        html.Write(outline.Page.AsSpan(0, elements.IsEmpty ? outline.Rest : elements[0].Start));
        for (var i = 0; i < kept.Length; i++)
        {
            ref readonly var element = ref elements[i];
            if (kept[i] == Kept.Not || element.Start < written) continue;

            EndBefore(element.Start);
            written = Math.Min(kept[i] == Kept.Whole ? element.End : element.EndOfTag, outline.Rest);
            html.Write(element.Start == element.EndOfTag ? "<body>"u8 : outline.Page.AsSpan(element.Start..written));
            if (written < element.End || element.LacksEndTag) open.Push(i);
        }

        EndBefore(outline.Rest);
        html.Write(outline.Page.AsSpan(outline.Rest));
        return Encoding.UTF8.GetString(html.WrittenSpan);

        void EndBefore(int place)
        {
            while (open.TryPeek(out var last) && outline.Elements[last].End <= place)
            {
                var name = outline.Elements[open.Pop()].Start + 1;
                html.Write("</"u8);
                html.Write(outline.Page.AsSpan(name..HtmlBytes.FindEndOfName(outline.Page, name)));
                html.Write(">"u8);
            }
        }
    }
}
