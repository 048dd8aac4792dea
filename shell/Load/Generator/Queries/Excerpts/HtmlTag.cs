using System.Text;

namespace Hyperscale.Det.Shell.Load.Generator.Queries.Excerpts;

[Flags]
internal enum TagKinds
{
    None = 0,

    /// <summary>It has no content and no end tag.</summary>
    Void = 1,

    /// <summary>Its content is only text.</summary>
    Raw = 2,

    /// <summary>It does not begin the body.</summary>
    OfHead = 4,

    /// <summary>The parser makes it even if the page lacks it, and makes it only once.</summary>
    Frame = 8,

    /// <summary>The parser has rules of its own for it.</summary>
    Odd = 16,

    /// <summary>It ends an open paragraph.</summary>
    Block = 32,

    /// <summary>Its content is parsed differently without it.</summary>
    Context = 64,

    /// <summary>It may only have children that name it as their parent.</summary>
    Strict = 128,

    /// <summary>It ends an open picture of SVG.</summary>
    OfText = 256,
    Field = 512,

    // An element is marked with those of the following that are open around it.
    Paragraph = 1024,
    Link = 2048,
    Button = 4096,
    Form = 8192,
    Heading = 16384,
    Svg = 32768,
}

/// <summary>What the HTML standard says about where an element may stand, and how it ends.</summary>
internal sealed class HtmlTag
{
    private const string Sections = "thead tbody tfoot";

    private static readonly Dictionary<ulong, HtmlTag> Known = [];

    static HtmlTag()
    {
        Mark(TagKinds.Void, "area base br col embed hr img input link meta param source track wbr");
        Mark(TagKinds.Raw, "script style textarea title iframe noembed");
        Mark(TagKinds.OfHead, "base link meta script style title noscript");
        Mark(TagKinds.Frame, "html head body");
        Mark(TagKinds.Odd, "applet basefont bgsound frame frameset image isindex keygen listing marquee");
        Mark(TagKinds.Odd, "math menuitem nobr noframes plaintext rb rp rt rtc search template xmp");
        Mark(TagKinds.Block, "address article aside blockquote center details dialog dir div dl dd dt");
        Mark(TagKinds.Block, "fieldset figcaption figure footer form h1 h2 h3 h4 h5 h6 header hgroup hr li");
        Mark(TagKinds.Block, "main menu nav ol p pre section summary table ul");
        Mark(TagKinds.OfText, "b big br code em embed font i img meta ruby s small span strike strong sub");
        Mark(TagKinds.OfText, "sup tt u var");
        Mark(TagKinds.Strict, $"table {Sections} tr colgroup select optgroup option");
        Mark(TagKinds.Field, "input select textarea button legend");
        Mark(TagKinds.Paragraph, "p");
        Mark(TagKinds.Link, "a");
        Mark(TagKinds.Button, "button");
        Mark(TagKinds.Form, "form");
        Mark(TagKinds.Heading, "h1 h2 h3 h4 h5 h6");
        Mark(TagKinds.Svg | TagKinds.Context, "svg");
        Place("li", parents: "ul ol menu", enders: "li");
        Place("dd dt", parents: "dl", enders: "dd dt");
        Place("td th", parents: "tr", enders: $"td th tr {Sections}");
        Place("tr", parents: $"table {Sections}", enders: $"tr {Sections}");
        Place(Sections, parents: "table", enders: Sections);
        Place("caption colgroup", parents: "table", enders: "");
        Place("col", parents: "colgroup", enders: "");
        Place("option", parents: "select optgroup datalist", enders: "option optgroup");
        Place("optgroup", parents: "select", enders: "optgroup");
        // Whether a table ends a paragraph depends on the page's doctype.
        Named("p")[0].Enders = [.. Known.Values.Where(tag => tag.Is(TagKinds.Block) && tag.Name != "table")];
    }

    private HtmlTag(string name) => Name = name;

    /// <summary>Stands for each tag without rules.</summary>
    public static HtmlTag Plain { get; } = new("");

    public string Name { get; }

    public TagKinds Kinds { get; private set; }

    /// <summary>Empty if it may stand anywhere.</summary>
    public HtmlTag[] Parents { get; private set; } = [];

    /// <summary>The tags whose start ends it. Empty if it needs its end tag.</summary>
    public HtmlTag[] Enders { get; private set; } = [];

    /// <summary>The same for a name in any letter case.</summary>
    public static ulong KeyOf(ReadOnlySpan<byte> name)
    {
        var key = 0UL;
        foreach (var letter in name)
            key = unchecked((key * 257) + (char.IsAsciiLetterUpper((char)letter) ? letter + 32U : letter));
        return key;
    }

    public static ulong KeyOf(string name) => KeyOf(Encoding.ASCII.GetBytes(name));

    public static HtmlTag Find(ulong key) => Known.TryGetValue(key, out var tag) ? tag : Plain;

    /// <summary>Whether it is of any of these kinds.</summary>
    public bool Is(TagKinds kinds) => (Kinds & kinds) != 0;

    private static void Mark(TagKinds kinds, string names)
    {
        foreach (var tag in Named(names)) tag.Kinds |= kinds;
    }

    private static void Place(string names, string parents, string enders)
    {
        Mark(TagKinds.Context, $"{names} {parents}");
        foreach (var tag in Named(names)) (tag.Parents, tag.Enders) = (Named(parents), Named(enders));
    }

    private static HtmlTag[] Named(string names) =>
    [
        .. names.Split(' ', StringSplitOptions.RemoveEmptyEntries)
            .Select(name => Known.GetValueOrDefault(KeyOf(name)) ?? (Known[KeyOf(name)] = new HtmlTag(name))),
    ];
}
