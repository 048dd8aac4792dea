using System.IO.Compression;
using System.Text;

namespace Hyperscale.Det.Benchmarks.Features;

/// <summary>Responses of about one size, whose words, numbers and rows come from a seed.</summary>
internal sealed class DrawnBodies(int seed, int bytes)
{
    private static readonly string[] Words =
        ["red", "cotton", "shirt", "summer", "light", "Größe", "handmade", "warm", "cup", "for", "tea"];

    private readonly Random _random = new(seed);

    public void WriteTo(string folder)
    {
        Directory.CreateDirectory(folder);
        var json = $$"""{"token":"a1b2","items":[{{Repeat(Item, ",")}}],"last":"the end"}""";
        File.WriteAllText(Path.Combine(folder, "items.json"), json);
        var lines = Enumerable.Range(0, 50).Select(
            number => $$"""{"user":"u${vu}","item":{{Item(number)}}}""");
        File.WriteAllText(Path.Combine(folder, "template.json"), $"[{string.Join(',', lines)}]");
        var rows = Enumerable.Range(0, 50).Select(Item);
        File.WriteAllText(Path.Combine(folder, "rows.json"), $"[{string.Join(',', rows)}]");
        File.WriteAllText(Path.Combine(folder, "cards.html"), Page($"<main>{Repeat(Card, "\n")}</main>"));
        File.WriteAllText(Path.Combine(folder, "rows.html"), Page($"<table>{Repeat(Row, "\n")}</table>"));
        File.WriteAllText(
            Path.Combine(folder, "orders.xml"),
            $"""<?xml version="1.0"?><orders>{Repeat(Order, "\n")}<total>7</total></orders>""");
        File.WriteAllText(Path.Combine(folder, "events.sse"), Repeat(Event, "") + "data: done\n\n");
        Pack(
            Path.Combine(folder, "items.gzip"), json, file => new GZipStream(file, CompressionLevel.Optimal));
        Pack(
            Path.Combine(folder, "items.br"), json, file => new BrotliStream(file, CompressionLevel.Optimal));
    }

    private static void Pack(string path, string text, Func<Stream, Stream> packer)
    {
        using var packed = packer(File.Create(path));
        packed.Write(Encoding.UTF8.GetBytes(text));
    }

    private static string Page(string content) => $"""
        <!DOCTYPE html><html lang="en"><head><title>Shop</title><meta name="csrf-token" content="a1b2"></head>
        <body><nav><a id="next" href="/">Next</a></nav>{content}
        <form id="buy" method="post" action="/"><input type="hidden" name="csrf" value="a1b2">
        <input name="count" value="1"><button>Buy</button></form></body></html>
        """;

    private string Repeat(Func<int, string> part, string separator)
    {
        var text = new StringBuilder(part(0));
        for (var number = 1; text.Length < bytes; number++) text.Append(separator).Append(part(number));
        return text.ToString();
    }

    private string Text(int wordsMax) => string.Join(' ', _random.GetItems(Words, _random.Next(1, wordsMax)));

    // The first item is cheap, so that a filter finds one in each body.
    private string Price(int number) => $"{(number == 0 ? 1 : _random.Next(1, 90))}.5";

    private string Item(int number) =>
        $$"""{"id":{{number}},"name":"{{Text(5)}}","price":{{Price(number)}},"tags":["{{Text(2)}}"],"""
        + $$"""
            "text":"{{Text(18)}}"}
            """;

    private string Card(int number) =>
        $"""<div class="card" data-id="{number}"><h3><a class="item" href="/p/{number}">{Text(5)}</a></h3>"""
        + $"""<p class="text">{Text(30)}</p><span class="price">{Price(number)}</span></div>""";

    private string Row(int number) =>
        $"""<tr><td><input type="checkbox" name="ids" value="{number}"></td><td>{Text(8)}</td></tr>""";

    private string Order(int number) =>
        $"""<order id="{number}"><name>{Text(5)}</name><price>{Price(number)}</price>"""
        + $"<note>{Text(18)}</note></order>";

    private string Event(int number) => $"data: {Item(number)}\n\n";
}
