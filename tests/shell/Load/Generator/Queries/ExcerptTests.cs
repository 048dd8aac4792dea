using System.Text;
using CsCheck;
using Hyperscale.Det.Jobs.Scenarios.Bodies;
using Hyperscale.Det.Shell.Load.Generator.Queries;
using Hyperscale.Det.Shell.Load.Generator.Queries.Excerpts;
using Hyperscale.Det.Tests.Shell.Load.Generator.Pages;

namespace Hyperscale.Det.Tests.Shell.Load.Generator.Queries;

/// <summary>A selector finds in an excerpt what it finds in the library's tree of the whole page.</summary>
public sealed class ExcerptTests
{
    // Each @ stands for attributes, and each ~ for content.
    private static readonly string[] Regular =
    [
        "<div@>~</div>", "<div@>~~</div>", "<span@>~</span>", "<a@ href=N>tN</a>", "<a@ href=N>~</a>",
        "<p@>~</p>",
        "<P@>tN", "<b@>~</b>", "<h2@>~</h2>", "<ul@><li@>~<li@>~</li></ul>", "<dl><dt@>~<dd@>~</dl>", "tN < ",
        "<table@><tr@><td@>~<td>~</td><tr><th@>~</table>",
        "<table><thead><tr><td@>~<tbody><tr@><td>~</table>",
        "<form@ action=N>~~<button@ name=b value=N>~</button></form>", "<input@ name=i value=N>", "<br/>",
        "<fieldset disabled><legend>~</legend>~</fieldset>",
        "<select@ name=s><option@>N<option selected>N</select>",
        "<textarea@ name=t><a class=x></textarea>", "<script@>'<a class=x>'</script>", "<!-- <a class=x> -->",
        "<svg@><g@><path@/><a@>tN</a></g><title@>tN</title></svg>", "<noscript@>~</noscript>",
        "<pre@>\ntN ~</pre>",
        "<meta@>", "<x-y@>~</x-y>", "<div@/>~</div>", "<input type=radio name=r value=N checked>",
    ];

    private static readonly string[] Irregular =
    [
        "</div>", "</p>", "</a>", "</b>", "</form>", "<b@>", "<a@ href=N>", "<td@>", "<li@>", "<table@>~",
        "<form@>",
        "<template>~</template>", "<body@>", "</body>", "</head>", "<select>~", "<svg>~", "<math><mi@>", "<",
        "<script><!--<script></script>", "<!--->", "<!-- --!>", "<i a = '>'@>",
        "<input form=f name=o value=N>",
        "<svg><foreignObject>~</foreignObject></svg>", "<svg><![CDATA[<a class=x>]]></svg>", "<title>",
        "<tr@>",
    ];

    private static readonly string[] Attributes =
        ["", "", "", " class=x", " class='y x'", " CLASS=\"X\"", " class=xy", " id=f", " class='&#120;'",
            " k='>'"];

    private static readonly string[] Starts =
    [
        "", "<!doctype html>", "<!DOCTYPE html><html@><head><title@>tN</title><meta@></head><body@>",
        "<head><noscript><img@></noscript><link@></head><meta@>", "<html><meta@> <script@></script>",
    ];

    private static readonly Gen<string> Selectors = Gen.OneOf<string>(
        ".x", "a", "a.x", "#f", "div .x", "div > a", "p b", "body > .x", "head .x", "[k='>']",
        "input[name=i]",
        "form", "button", "td.x, li", "tbody tr .x", "svg a", "option", "h2 *.x", "p", "title", "b span",
        "tr",
        "tr:last-child td", "li:first-child", ".x:nth-child(2)", "div:last-child > a", ".x:first-child b, p",
        "tbody", "tbody:nth-child(2) th", "div:first-child :last-child.x",
        "div + a", "p~.x", "li:first-child + li b", ".x + span:last-child", "div > b + a + .x", "td + td, h2",
        "div:has(a)", ".x:has(> b.x)", "a:contains(t1)", "form:has([name=i]), p", "a:not(.x)",
        "div:not(#f):not(.x) > a", "h2 + div:has(input)");

    [Fact]
    public void An_excerpt_has_the_matches_of_the_page() =>
        Gen.Select(Gen.Int, Selectors).Sample((seed, selector) => Compare(Draw(seed), selector), iter: 3000);

    [Fact(Explicit = true)]
    public void So_it_is_for_many_more_pages() =>
        Gen.Select(Gen.Int, Selectors).Sample(
            (seed, selector) => Compare(Draw(seed), selector), iter: 100_000);

    [Fact]
    public void An_excerpt_has_the_form_that_is_sent() =>
        Gen.Int.Sample(seed => Compare(new DrawnForms(new Random(seed)).Next(), "#c"), iter: 300);

    [Fact]
    public void An_excerpt_of_a_usual_page_is_short()
    {
        var rows = string.Concat(Enumerable.Repeat("<tr><td><a href=a class=item>a</a><td><p>b", 100));
        var outline = new HtmlOutline(Encoding.UTF8.GetBytes($"<div><table>{rows}</table></div>"));

        var excerpt = HtmlExcerpt.Make(outline, SelectorNeeds.Find("a.item")!, ElementUse.Attribute, 1);

        Assert.Equal("<body><table><tbody><tr><td><a href=a class=item></a></td></tr></tbody></table>",
            excerpt!.Write());
    }

    [Theory]
    [InlineData(1990, "deep")]
    [InlineData(200_000, "the HTML has more than 2000 levels")]
    public void A_page_that_is_too_deep_is_refused_before_its_end(int levels, string found)
    {
        var html = Encoding.UTF8.GetBytes($"{string.Concat(Enumerable.Repeat("<div>", levels))}<b>deep");
        var page = new CssQueries().Parse(html, "text/html", out _)!;

        Assert.Equal(found, Find(page, "b", attribute: null, countMax: 1));
    }

    [Theory]
    [InlineData("b", "1 2|2")]
    [InlineData("a > B", "3")]
    [InlineData("r", "0 1 2 3")]
    [InlineData("a b[k=v]", "2")]
    public void A_selector_finds_the_same_in_a_part_of_XML(string selector, string texts)
    {
        var xml = """<r xmlns:s="s">0 <a><s:b>1 <b k="v">2</b></s:b> <B>3</B></a></r>"""u8;
        var page = new CssQueries().Parse(xml, "text/xml", out _)!;

        Assert.Equal(texts, Find(page, selector, attribute: null, countMax: 9));
        Assert.Equal(texts, Find(page, $":is({selector})", attribute: null, countMax: 9));
    }

    private static void Compare(string html, string selector)
    {
        var library = new CssQueries();
        var bytes = Encoding.UTF8.GetBytes(html);
        var whole = library.BuildTree(html)!;
        foreach (var attribute in (string?[])[null, "class", "href"])
        {
            foreach (var countMax in (int[])[1, 1000])
                Same(page => Find(page, selector, attribute, countMax));
        }

        Same(page => Click(page, selector));

        void Same(Func<IParsedBody, string> ask)
        {
            var (wanted, got) = (ask(whole), ask(new HtmlPage(new BodyCopy(bytes), library)));
            Assert.True(wanted == got, $"{selector} in {html}\nwhole:   {wanted}\nexcerpt: {got}");
        }
    }

    private static string Find(IParsedBody page, string selector, string? attribute, int countMax)
    {
        var found = new List<FoundValue>();
        QueryClock.Begin();
        return page.Find(selector, attribute, found, countMax)
            ?? string.Join('|', found.Select(one => one.Text));
    }

    private static string Click(IParsedBody page, string selector) =>
        page.Click(selector, out var fault) is { } control
            ? $"{control.Reference} {control.Encoding} {string.Join(' ', control.Entries ?? [])}"
            : fault;

    private static string Draw(int seed)
    {
        var (random, number) = (new Random(seed), 0);
        var oddPercent = random.Next(3) * 4;
        return Fill($"{Starts[random.Next(Starts.Length)]}~~~~~~", depth: 0);

        string Fill(string piece, int depth) => string.Concat(piece.Select(letter => letter switch
        {
            '@' => Attributes[random.Next(Attributes.Length)],
            'N' => $"{++number}",
            '~' when depth > 3 || random.Next(6) == 0 => "",
            '~' =>
                Fill(random.GetItems(random.Next(100) < oddPercent ? Irregular : Regular, 1)[0], depth + 1),
            _ => $"{letter}",
        }));
    }
}
