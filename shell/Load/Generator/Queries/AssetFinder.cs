using System.Buffers;
using System.Text;
using AngleSharp.Common;
using AngleSharp.Html;
using AngleSharp.Html.Parser;
using AngleSharp.Html.Parser.Tokens.Struct;
using AngleSharp.Text;
using Hyperscale.Det.Jobs.Scenarios.Bodies;

namespace Hyperscale.Det.Shell.Load.Generator.Queries;

/// <summary>Finds the images, scripts and styles that a page names. Like the preload scanner of a browser, it
/// reads only the tags, which is several times faster than to build the tree.</summary>
internal sealed class AssetFinder(List<NamedAsset> found)
{
    // Whether each open template hides its content. A shadow root does not.
    private readonly Stack<bool> _templates = [];
    private string? _base;
    private int _hiddenDepth;
    private int _svgDepth;

    // Null outside of a picture. Else whether one of its sources was taken, in place of its image.
    private bool? _hasPictureSource;

    /// <inheritdoc cref="IResponseQueries.FindAssets"/>
    public static string? Find(ReadOnlySpan<byte> page, List<NamedAsset> found)
    {
        var text = ArrayPool<char>.Shared.Rent(page.Length);
        var finder = new AssetFinder(found);
        finder.Read(new TextSource(new CharArrayTextSource(text, Encoding.UTF8.GetChars(page, text))));
        ArrayPool<char>.Shared.Return(text);
        return finder._base;
    }

    private static bool IsOfAsset(ref StructHtmlToken tag, ReadOnlyMemory<char> attribute) =>
        tag.Name.Memory.Span is "img" or "script" or "link" or "source" or "video" or "input" or "base"
            or "template" or "use" or "image";

    // The tree decides this for a parser. With scripts on, a browser skips what noscript has.
    private static HtmlParseMode ModeAfter(ReadOnlySpan<char> tag) => tag switch
    {
        "script" => HtmlParseMode.Script,
        "style" or "noscript" or "iframe" or "noembed" or "noframes" or "xmp" => HtmlParseMode.Rawtext,
        "textarea" or "title" => HtmlParseMode.RCData,
        "plaintext" => HtmlParseMode.Plaintext,
        _ => HtmlParseMode.PCData,
    };

    private static StringOrMemory? Attribute(ref StructHtmlToken tag, string name)
    {
        var all = tag.Attributes;
        for (var i = 0; i < all.Count; i++)
            if (all[i].Name.Memory.Span.SequenceEqual(name)) return all[i].Value;
        return default(StringOrMemory?);
    }

    private static string? Text(ref StructHtmlToken tag, string name) => Attribute(ref tag, name)?.ToString();

    private static bool RunsScript(ref StructHtmlToken tag) => Attribute(ref tag, "nomodule") is null
        && (Text(ref tag, "type")?.Trim().ToLowerInvariant() is not { } type
            || type is "" or "module" || type.EndsWith("script", StringComparison.Ordinal));

    private static NamedAsset? FindInLink(ref StructHtmlToken tag)
    {
        if (Attribute(ref tag, "disabled") is not null) return null;

        var href = Text(ref tag, "href");
        var relations = (Text(ref tag, "rel") ?? "").ToLowerInvariant().Split(CssQueries.Blanks);
        if (relations.Contains("stylesheet")) return Named(href, AssetKind.Style);
        if (relations.Contains("icon")) return Named(href, AssetKind.Image);
        if (!Viewport.Matches(Text(ref tag, "media"))) return null;
        if (relations.Contains("modulepreload")) return Named(href, AssetKind.Script);
        return !relations.Contains("preload") ? null : Text(ref tag, "as")?.ToLowerInvariant() switch
        {
            "script" => Named(href, AssetKind.Script),
            "style" => Named(href, AssetKind.Style),
            "font" => Named(href, AssetKind.Font),
            "fetch" => Named(href, AssetKind.Other),
            "image" => Image(
                Viewport.ChooseImage(Text(ref tag, "imagesrcset"), Text(ref tag, "imagesizes"), href)),
            _ => null,
        };
    }

    private static NamedAsset? Named(string? url, AssetKind kind) =>
        string.IsNullOrWhiteSpace(url) ? null : new NamedAsset(url, kind);

    private static NamedAsset? Image(string? url) => Named(url, AssetKind.Image);

    private static NamedAsset? ChooseImage(ref StructHtmlToken tag, string? source) =>
        Image(Viewport.ChooseImage(Text(ref tag, "srcset"), Text(ref tag, "sizes"), source));

    private static bool SuitsScreen(ref StructHtmlToken source) => Viewport.Matches(Text(ref source, "media"))
        && Text(ref source, "type")?.Trim().ToLowerInvariant() is null or "" or "image/avif" or "image/webp"
            or "image/png" or "image/apng" or "image/jpeg" or "image/jpg" or "image/gif" or "image/svg+xml";

    private void Read(TextSource source)
    {
        using var tokens = new HtmlTokenizer(source, HtmlEntityProvider.ResolverExtended)
        {
            SkipDataText = true,
            SkipScriptText = true,
            SkipRawText = true,
            SkipRCDataText = true,
            SkipComments = true,
            DisableElementPositionTracking = true,
            ShouldEmitAttribute = IsOfAsset,
        };
        while (true)
        {
            ref var token = ref tokens.GetStructToken();
            if (token.Type == HtmlTokenType.EndOfFile) return;
            if (token.Type == HtmlTokenType.EndTag) OnEndTag(token.Name.Memory.Span);
            if (token.Type != HtmlTokenType.StartTag) continue;

            OnStartTag(ref token);
            // In SVG, an empty element closes itself.
            if (!token.IsSelfClosing || _svgDepth == 0) tokens.State = ModeAfter(token.Name.Memory.Span);
        }
    }

    private void OnStartTag(ref StructHtmlToken tag)
    {
        var name = tag.Name.Memory.Span;
        if (name is "svg" && !tag.IsSelfClosing) _svgDepth++;
        if (name is "template")
        {
            _templates.Push(Attribute(ref tag, "shadowrootmode") is null);
            if (_templates.Peek()) _hiddenDepth++;
        }

        if (_hiddenDepth == 0 && FindAsset(ref tag) is { } asset) found.Add(asset);
    }

    private void OnEndTag(ReadOnlySpan<char> name)
    {
        if (name is "template" && _templates.TryPop(out var wasHidden) && wasHidden) _hiddenDepth--;
        if (name is "svg" && _svgDepth > 0) _svgDepth--;
        if (name is "picture") _hasPictureSource = null;
    }

    private NamedAsset? FindAsset(ref StructHtmlToken tag)
    {
        switch (tag.Name.Memory.Span)
        {
            case "img": return _hasPictureSource == true ? null : ChooseImage(ref tag, Text(ref tag, "src"));
            case "script": return RunsScript(ref tag) ? Named(Text(ref tag, "src"), AssetKind.Script) : null;
            case "link": return FindInLink(ref tag);
            case "video": return Image(Text(ref tag, "poster"));
            case "input" when "image".Equals(Text(ref tag, "type"), StringComparison.OrdinalIgnoreCase):
                return Image(Text(ref tag, "src"));
            case "use" or "image" when _svgDepth > 0:
                return Image((Text(ref tag, "href") ?? Text(ref tag, "xlink:href"))?.Split('#')[0]);
            case "source" when _hasPictureSource == false && SuitsScreen(ref tag):
                var image = ChooseImage(ref tag, source: null);
                _hasPictureSource = image is not null;
                return image;
            case "picture":
                _hasPictureSource = false;
                return null;
            case "base":
                _base ??= Text(ref tag, "href");
                return null;
            default: return null;
        }
    }
}
