using System.Text;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Tests.Shell.Node.Pages;

namespace Hyperscale.Det.Tests.Shell.Load.Generator.Http;

/// <summary>Pages in many charsets, which they name in many ways. A step must extract the text that Chromium
/// reads.</summary>
public sealed class CharsetJudgeTests
{
    // A code page, a text in it, and the names that browsers have for it.
    private static readonly (int Page, string Text, string Names)[] Known =
    [
        (65001, "Grüße 😀", "utf-8 utf8 unicode-1-1-utf-8"),
        (1252, "Grüße € „x“", "iso-8859-1 latin1 us-ascii ascii windows-1252 cp1252 l1 iso8859-1 iso_8859-1"),
        (28592, "Łódź", "iso-8859-2 latin2 l2 iso88592"), (28593, "ĉĝħ", "iso-8859-3 latin3"),
        (28594, "āēķ", "iso-8859-4 latin4"), (28595, "Привет", "iso-8859-5 cyrillic"),
        (28596, "مرحبا", "iso-8859-6 arabic asmo-708"), (28597, "Γειά", "iso-8859-7 greek"),
        (28598, "שלום", "iso-8859-8 iso-8859-8-i hebrew"), (28603, "ąčę", "iso-8859-13"),
        (28605, "€œŠ", "iso-8859-15 l9 iso885915"), (1254, "ğış €", "iso-8859-9 latin5 windows-1254"),
        (1250, "Łódź", "windows-1250 cp1250 x-cp1250"), (1251, "Привет", "windows-1251 cp1251"),
        (1253, "Γειά", "windows-1253"), (1255, "שלום", "windows-1255"),
        (1256, "مرحبا", "windows-1256 cp1256"),
        (1257, "ąčę", "windows-1257"), (1258, "đơư", "windows-1258"), (866, "Привет", "ibm866 cp866 866"),
        (874, "สวัสดี €", "tis-620 windows-874 iso-8859-11"), (20866, "Привет", "koi8-r koi8 koi8_r"),
        (21866, "Привіт", "koi8-u"), (10000, "Grüße", "macintosh mac"), (10017, "Привіт", "x-mac-cyrillic"),
        (932, "表示ソ①", "shift_jis sjis x-sjis windows-31j ms932 shift-jis ms_kanji"),
        (51932, "こんにちは世界", "euc-jp x-euc-jp"), (50220, "こんにちは世界", "iso-2022-jp csiso2022jp"),
        (54936, "你好镕😀", "gb2312 gbk gb18030 x-gbk chinese"), (950, "你好功", "big5 big5-hkscs cn-big5"),
        (949, "안녕똠", "euc-kr ks_c_5601-1987 windows-949 korean"),
    ];

    // The type, and what the page begins with.
    private static readonly (string Type, string Start)[] Ways =
    [
        ("text/html; charset=NAME", ""), ("text/plain;CHARSET=\"NAME\"", ""),
        ("text/html; a=b; charset=NAME", "<meta charset=koi8-r>"), ("text/html", "<meta charset=\"NAME\">"),
        ("text/html; charset=nonsense", "<!DOCTYPE html><META CHARSET = 'NAME' />"),
        ("text/html", "<meta http-equiv=\"Content-Type\" content=\"text/html; charset=NAME\">"),
        ("text/html", "<meta content='text/html;charset=NAME' http-equiv=content-type>"),
        ("text/html", "<!-- <meta charset=koi8-r> --><meta content='charset=big5'><meta charset=NAME>"),
        ("text/html", $"<head><link title='<meta charset=big5>{new string('x', 2000)}'><meta charset=NAME>"),
        ("application/xml", "<?xml version=\"1.0\" encoding=\"NAME\"?>"),
    ];

    [Fact(Explicit = true)]
    public async Task A_step_extracts_the_text_that_Chromium_reads()
    {
        using var targets = new ChainTargets();
        var pages = Pages().ToList();
        foreach (var (number, (type, body)) in pages.Index())
            targets.Set(ChainTargets.Key(number, 0), Cases.Respond(200, [$"Content-Type: {type}"], body));
        var urls = pages.Select((_, number) => $"{targets.First.Url}/{ChainTargets.Key(number, 0)}").ToList();
        await using var browser = await Browser.StartAsync();
        await browser.Page.GoToAsync(targets.First.Url, timeout: 120_000);
        var judge = new List<string>();
        foreach (var url in urls)
            judge.Add(await browser.Page.EvaluateFunctionAsync<string>(
                """
                async url => {
                  const get = responseType => new Promise(done => {
                    const request = Object.assign(new XMLHttpRequest(), { responseType });
                    request.onloadend = () => done(request.response);
                    request.open('GET', url);
                    request.send();
                  });
                  const text = (await get('document'))?.documentElement.textContent ?? await get('text');
                  return text.match(/@(.*)#/)?.[1] ?? 'nothing';
                }
                """,
                url));
        _ = targets.TakeLog(0, _ => "");

        await Cases.RunAsync(
            """
            { "url": "${c.v0}", "extract": { "text": { "regex": "@(.*)#" } } },
            { "url": "${c.v0}?", "body": "${text}" }
            """,
            urls.Select(url => new[] { url, "" }));

        var ours = targets.TakeLog(pages.Count, request => request.Text.Split("\r\n\r\n")[1])
            .Select(log => Encoding.UTF8.GetString(Encoding.Latin1.GetBytes(log.TrimStart(' ', '|'))));
        Cases.AssertSame([.. pages.Select(page => $"{page.Type} {page.Body[^20..]}")], judge, [.. ours]);
    }

    private static IEnumerable<(string Type, string Body)> Pages()
    {
        var rng = new Rng(8859);
        foreach (var (page, text, names) in Known)
        {
            var charset = CodePagesEncodingProvider.Instance.GetEncoding(page) ?? Encoding.UTF8;
            foreach (var name in names.Split(' ').SelectMany(name => new[] { name, name.ToUpperInvariant() }))
            {
                var (type, start) = rng.Pick(Ways);
                yield return (
                    type.Replace("NAME", name, StringComparison.Ordinal),
                    start.Replace("NAME", name, StringComparison.Ordinal) + Cases.Bytes(Page(text), charset));
            }
        }

        foreach (var charset in new[] { Encoding.UTF8, Encoding.Unicode, Encoding.BigEndianUnicode })
        {
            yield return ("text/html; charset=latin1", Cases.Bytes($"\uFEFF{Page("Grüße 😀")}", charset));
            yield return ("application/json", Cases.Bytes($"\uFEFF{Page("Grüße 😀")}", charset));
            yield return ($"text/plain; charset={charset.WebName}", Cases.Bytes(Page("plain"), charset));
        }

        yield return ("text/html", Cases.Bytes($"<meta charset=utf-16>{Page("Grüße")}"));
    }

    private static string Page(string text) => $"<p>The text is @{text}#</p>";
}
