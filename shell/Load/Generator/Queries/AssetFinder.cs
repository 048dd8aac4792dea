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
    private string? _base;

    // A template shows nothing until a script uses it.
    private int _templates;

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
        tag.Name.Memory.Span is "img" or "script" or "link" or "source" or "video" or "input" or "base";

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

    private static bool LoadsLink(ref StructHtmlToken tag) => Attribute(ref tag, "disabled") is null
        && (Text(ref tag, "rel") ?? "").ToLowerInvariant().Split(CssQueries.Blanks)
            .Any(kind => kind is "stylesheet" or "icon" or "preload" or "modulepreload");

    private static bool IsCode(ref StructHtmlToken tag) => tag.Name.Memory.Span is "script"
        || Text(ref tag, "as") is "script" or "style"
        || (Text(ref tag, "rel") ?? "").ToLowerInvariant().Split(CssQueries.Blanks)
            .Any(kind => kind is "stylesheet" or "modulepreload");

    // There is no screen to choose by, so it is the first.
    private static string? FirstOf(string? candidates) =>
        candidates?.TrimStart([.. CssQueries.Blanks, ',']).Split(CssQueries.Blanks)[0].TrimEnd(',');

    // Without widths, src is the image for a plain screen, unless the set has one.
    private static string? ImageOf(ref StructHtmlToken tag)
    {
        var (source, set) = (Text(ref tag, "src"), Text(ref tag, "srcset"));
        var choices = set?.Split(',', StringSplitOptions.TrimEntries) ?? [];
        if (Array.Find(choices, one => one.EndsWith(" 1x", StringComparison.Ordinal)) is { } plain)
            return FirstOf(plain);
        var hasWidths = choices.Any(one => one is [.., >= '0' and <= '9', 'w']);
        return string.IsNullOrEmpty(source) || hasWidths ? FirstOf(set) : source;
    }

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

            // In SVG, an empty title or style closes itself.
            var name = token.Name.Memory.Span;
            if (!token.IsSelfClosing || name is "script") tokens.State = ModeAfter(name);
            if (name is "template") _templates++;
            if (_templates == 0 && UrlOf(ref token) is { } url && !string.IsNullOrWhiteSpace(url))
                found.Add(new NamedAsset(url, IsCode(ref token)));
        }
    }

    private void OnEndTag(ReadOnlySpan<char> name)
    {
        if (name is "template" && _templates > 0) _templates--;
        if (name is "picture") _hasPictureSource = null;
    }

    private string? UrlOf(ref StructHtmlToken tag)
    {
        switch (tag.Name.Memory.Span)
        {
            case "img": return _hasPictureSource == true ? null : ImageOf(ref tag);
            case "script": return RunsScript(ref tag) ? Text(ref tag, "src") : null;
            case "link": return LoadsLink(ref tag) ? Text(ref tag, "href") : null;
            case "video": return Text(ref tag, "poster");
            case "input":
                return "image".Equals(Text(ref tag, "type"), StringComparison.OrdinalIgnoreCase)
                    ? Text(ref tag, "src")
                    : null;
            case "source" when _hasPictureSource == false && Attribute(ref tag, "media") is null:
                var url = FirstOf(Text(ref tag, "srcset"));
                _hasPictureSource = url is not null;
                return url;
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
