using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Sim.Load.Sites;

/// <summary>The texts of a site's responses. They differ from one request to the next.</summary>
internal sealed class Documents(Rng rng)
{
    private static readonly JsonSerializerOptions Readable =
        new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    public static string Text(JsonNode json) => json.ToJsonString(Readable);

    public string Items()
    {
        var items = Enumerable.Range(1, rng.Pick([0, 1, 2, 3, 3])).Select(id => new JsonObject
        {
            ["id"] = id,
            ["name"] = rng.Pick(AwkwardTexts.OneLine),
            ["price"] = JsonNode.Parse(rng.Pick(["5", "9.5", "19.90", "120"])),
            ["tag"] = rng.Pick([null, "new", "new", "sale"]),
        });
        return Text(new JsonObject
        {
            ["error"] = rng.Chance(1, 6) ? "out of stock" : null,
            ["greeting"] = "Grüße",
            ["code"] = "42",
            ["title"] = rng.Pick(AwkwardTexts.All),
            ["items"] = new JsonArray([.. items]),
            ["total"] = JsonNode.Parse(rng.Pick(["0", "3", "10", "10.0", "42"])),
            ["more"] = JsonNode.Parse(rng.Pick(["true", "true", "false", "null", "0", "[]", "{}", "\"\""])),
            ["next"] = rng.Chance(1, 5) ? null : $"/items?page={rng.Below(9)}&sort=a%20b",
        });
    }

    /// <param name="charset">For its <c>meta</c> element; null for none.</param>
    public string Page(string? charset)
    {
        var products = Enumerable.Range(1, rng.Pick([0, 1, 2, 3, 3])).Select(id =>
            $"<li class=\"product new\"><a href=\"/cached/{id}?a=1&amp;b=2\">{Markup()}</a></li>");
        return $"<!DOCTYPE html><html><head>{(charset is null ? "" : $"<meta charset=\"{charset}\">")}"
            + "<title>Shop</title></head><body><h1 id=\"top\">  Grüße\n  from <b>the</b> shop </h1>"
            + $"<form><input name=\"csrf\" value=\"{Markup()}\"><input name=\"empty\"></form>"
            + $"<ul>{string.Concat(products)}</ul><p>order={rng.Below(1000)}</p></body></html>";
    }

    /// <summary>Has elements that HTML reads otherwise: Link, Source, an empty one, and CDATA.</summary>
    public string Feed(string? charset)
    {
        var orders = Enumerable.Range(1, rng.Pick([0, 1, 2, 3])).Select(id =>
            $"<Order orderId=\"{id}\" state=\"{rng.Pick(["open", "open", "paid"])}\">{Markup()}</Order>");
        return $"<?xml version=\"1.0\"{(charset is null ? "" : $" encoding=\"{charset}\"")}?>"
            + "<soap:Envelope xmlns:soap=\"urn:soap\"><soap:Body><Result><Empty/>"
            + $"<Link>/cached/{rng.Below(9)}</Link><Source> Grüße </Source>"
            + $"<Token><![CDATA[a<{rng.Below(100)}>&b]]></Token>{string.Concat(orders)}"
            + "</Result></soap:Body></soap:Envelope>";
    }

    /// <summary>Server-sent events. A stream can end without its last one.</summary>
    public IEnumerable<string> Events()
    {
        yield return ": hello\n\n";
        for (var n = 1; n <= 3; n++)
            yield return rng.Chance(1, 4)
                ? $"event: token\r\ndata: {{\"n\": {n},\r\ndata: \"text\": null}}\r\n\r\n"
                : $"event: token\ndata: {Token(n)}\n\n";
        yield return "data: <p id=\"done\" class=\"note\">nearly</p>\n\n";
        if (rng.Chance(7, 8))
            yield return $"event: done\ndata: {{\"used\":{rng.Below(9)}}}\n\ndata: [DONE]\n\n";
    }

    public IEnumerable<string> Lines() => Enumerable.Range(1, (int)rng.Between(2, 5))
        .Select(n => Token(n) + rng.Pick(["\n", "\r\n", "\n\n"]));

    private string Token(int n) => Text(new JsonObject { ["n"] = n, ["text"] = rng.Pick(AwkwardTexts.All) });

    // Only ASCII, so that it fits every charset.
    private string Markup() => string.Concat(rng.Pick(AwkwardTexts.OneLine).EnumerateRunes().Select(rune =>
        rune.Value switch
        {
            '&' => "&amp;",
            '<' => "&lt;",
            '>' => "&gt;",
            '"' => "&quot;",
            > 127 => $"&#{rune.Value};",
            _ => rune.ToString(),
        }));
}
