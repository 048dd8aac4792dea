using System.Text;

namespace Hyperscale.Det.Tests.Shell.Cli.JobFiles.Import;

/// <summary>Draws the words of a curl command.</summary>
/// <remarks>It avoids what versions of curl do differently, such as an empty first <c>-d</c>.</remarks>
internal sealed class CurlSamples(int seed, string server)
{
    private static readonly string[] AsciiPieces =
    [
        "a", "Anna", "7", " ", "a b", "@", "=", "&", "+", "%", "%41", ";", ",", ":", "'", "\"", "\\", "$x",
        "${x}", "$${y}", "`", "!", "^", "<", ">", "|", "#", "*", "~", "(", "{}", "[1]", "/", "?", "null", "-",
    ];

    private static readonly string[] Pieces = [.. AsciiPieces, "é", "日本", "😀", "\n", "\r\n", "\t", "\u2028"];

    private static readonly string[] Documents =
    [
        """{"a":1}""", """{ "a": [1.50, 1e3, -0, 12345678901234567890123] }""",
        """{"a":1.50,"b":1E3,"c":-0}""",
        "{\n    \"name\": \"é\",\n    \"tags\": []\n}", """{"a":"\u00e9\/\n\"x\""}""", """{"a":1,"a":2}""",
        """[{"on":"no","${k}":"${v}","":null,"<<":[[]]}]""", """{"t":"it's <b> & 😀"}""", "{\"a\":1,}", "5",
        """{"q":"one\ntwo\n","n":"007","d":"2024-01-02"}""", """{"a":"\ud83d"}""", "{}",
    ];

    private readonly Random _random = new(seed);
    private readonly List<string[]> _options = [];

    public static Dictionary<string, byte[]> Files { get; } = new()
    {
        ["lines.txt"] = "a=1\r\nb=é ${x}\n"u8.ToArray(),
        ["one.json"] = """{"a": 1}"""u8.ToArray(),
        ["photo.png"] = [0x89, 0x50, 0, 0xFF, 13, 10, 0xC3],
        ["sub/photo.png"] = "another"u8.ToArray(),
        ["my file.PDF"] = "%PDF"u8.ToArray(),
        ["headers"] = "X-File: 1\n\nX-Other: two words\n"u8.ToArray(),
        ["long.txt"] = Encoding.ASCII.GetBytes(string.Concat(Enumerable.Repeat("0123456789\n", 30_000))),
    };

    /// <summary>Each option with its value.</summary>
    public List<string[]> Draw()
    {
        var all = DrawOne();
        if (Chance(20)) all = [.. all, [One("--next", "-:")], .. DrawOne()];
        return all;
    }

    private List<string[]> DrawOne()
    {
        _options.Clear();
        Action[] bodies = [() => { }, Data, Data, Json, Form, Form, Query, Upload];
        One(bodies)();
        Action[] others = [Header, Header, Header, Login, Shortcut, Shortcut, Quiet];
        foreach (var other in others)
            if (Chance(4)) other();
        if (Chance(5)) Add(One("-X", "--request"), One("POST", "PUT", "PATCH", "DELETE", "GET", "PURGE"));
        if (Chance(80)) Add("-X", "delete");
        var urls = Chance(12) ? 2 : 1;
        for (var i = 0; i < urls; i++) Url();
        var options = _options.ToArray();
        _random.Shuffle(options);
        return [.. options];
    }

    private void Url()
    {
        var start = One(server, server, server, server["http://".Length..],
            server.Replace("//", One("//anna:secret@", "//a%40b:p%3A%20@", "//anna@")));
        var path = One(
            "", "/", "/a", "/a/b/", "/%7Euser/%41", "/a/../b/./c", "//a", "/é", "/a;v=1", "/a:b@c,d", "/$x",
            "/{a,b}", "/[08-10]/[a-c:2]", "/\\[1\\]", "/x/..");
        var query = One("", "", "?a=1", "?a=1&b=%2f+c", "?a[]=1&a[]=2", "?u=/../x?y", "?a=1#top", "?a='");
        if (Chance(25)) query = One("?q=é", "?q=a|b", "?q=\"x\"", "?q=\\{1\\}");
        if (Chance(15))
        {
            Add(One("-g", "--globoff"));
            (path, query) = ("/[1-2]", "?a[b]=1");
        }

        if (Chance(10))
        {
            Add(One("-L", "--location", "-sSL"));
            path = $"/moved/{One("301", "302", "303", "307", "308")}";
        }

        // An upload is named after its file only if the URL has no query, since curl 8.
        if (_options.Exists(option => option[0] == "-T")) query = "";
        else if (Chance(20)) Add("--path-as-is");
        if (Chance(5)) Add("--url", start + path + query);
        else Add(start + path + query);
    }

    private void Data()
    {
        for (var i = _random.Next(1, 4); i > 0; i--)
        {
            var pair = $"{One("a", "a", "user", "n[]", "x y")}={Text()}";
            Add(One<string[]>(
                ["-d", pair], ["--data", pair], [$"-d{pair}"], ["--data-raw", $"@{Text()}"],
                ["--data-ascii", pair], ["--data-binary", $"x{Text()}"], ["-d", "k=v&l=w+x"],
                ["--data-urlencode", pair], ["--data-urlencode", pair], ["--data-urlencode", $"=x{Text()}"],
                ["--data-urlencode", One("a b&c", "@lines.txt", "n@photo.png", "n@one.json")],
                ["-d", One("@lines.txt", "@one.json", "@long.txt")], ["--data-binary", $"@{File()}"]));
        }

        if (Chance(5))
            Add("-H", One("Content-Type:", "content-type: text/plain", "Content-Type: application/json",
                "Content-Type: application/x-www-form-urlencoded; charset=UTF-8"));
    }

    private void Json()
    {
        if (Chance(2))
        {
            Add("--json", Chance(5) ? "@one.json" : One(Documents));
            if (Chance(6)) Add("--json", One(Documents));
            return;
        }

        Add("-H", $"Content-Type: application/{One("json", "json", "json;charset=utf-8", "ld+json")}");
        Add(One("-d", "--data-raw"), One(Documents));
    }

    private void Form()
    {
        for (var i = _random.Next(1, 4); i > 0; i--)
        {
            var name = One("a", "a", "photo", "n[]", "é", "x y", "q\"", "${n}");
            var quoted = $"\"{Text().Replace("\\", "\\\\").Replace("\"", "\\\"")}\"";
            var more = One(
                "", "", "", ";type=text/csv", ";type=text/plain; charset=utf-8", ";filename=other.jpg",
                ";type=a/b;filename=\"x, y;.bin\"", ";headers=X-Part: 1");
            Add(One<string[]>(
                ["--form", $"{name}={quoted}{more}"], ["-F", $"{name}= plain text {more}"],
                ["-F", $"{name}=é{AsciiText()}"], ["--form-string", $"{name}={Text()}"],
                ["-F", $"{name}=@{File()}{more}"], ["--form", $"{name}=@\"{File()}\""],
                ["-F", $"{name}=<{File()}"], ["-F", $"{name}="]));
        }

        if (Chance(6)) Add("-H", $"Content-Type: multipart/{One("form-data", "form-data", "related")}");
        if (Chance(40)) Add("-F", "f=@one.json,lines.txt");
    }

    private void Query()
    {
        var isGet = Chance(2);
        if (isGet) Add(One("-G", "--get"));
        for (var i = _random.Next(1, 3); i > 0; i--)
            Add(isGet
                ? One<string[]>(["-d", "a=1&b=%20"], ["--data-urlencode", $"q={Text()}"])
                : ["--url-query", One($"q={Text()}", "+r=%2F", "f@one.json", "a b")]);
        if (Chance(4)) Add(One("-I", "--head"));
    }

    private void Upload() => Add("-T", File());

    private void Header()
    {
        var name = $"X-{_options.Count}";
        var header = One(
            $"{name}: {AsciiText()}", $"{name}:{AsciiText()}", $"{name};", $"{name}:", "Accept:",
            "User-Agent:",
            "accept: text/html", "Accept-Encoding: gzip", "Cache-Control: no-cache", "If-None-Match: \"x\"",
            "sec-ch-ua: \"Chromium\";v=\"1\"", "Sec-Fetch-Mode: cors", "Connection: keep-alive", "DNT: 1",
            "Host: shop.test", "Cookie: own=1; b=2", "Origin: http://shop.test", "Authorization: Token ${t}",
            "Priority: u=1, i", "TE: trailers", "@headers");
        if (_options.Exists(option => option[^1] == header)) return;
        if (Chance(30)) Add("-H", $"{name}: é");
        else if (Chance(30)) Add("-H", "X-Twice: 1", "-H", "x-twice: 2");
        else Add(One("-H", "--header"), header);
    }

    private void Login() => Add(One<string[]>(
        ["-u", $"anna:{Text()}"], ["--user", "é:x"], ["-uanna:"], ["--oauth2-bearer", "t.${x}-1"],
        ["--basic", "-u", "a:b"]));

    private void Shortcut() => Add(One<string[]>(
        ["-A", $"agent{AsciiText()}"], ["--user-agent", ""], ["-e", "http://shop.test/a?b"],
        ["-b", "a=1; b=\"x\""], ["--cookie", "c=${x}"], ["--compressed"], ["--compressed", "--no-compressed"],
        _options.Exists(option => option[0] is not ("-H" or "--header")) ? ["-m", "20.5"] : ["-r", "0-9"]));

    private void Quiet() => Add(One<string[]>(
        ["-s"], ["-sSfi"], ["-o", "/dev/null"], ["-so/dev/null"], ["-w", "%{http_code}\\n"], ["--http1.1"],
        ["--connect-timeout", "30"], ["--no-progress-meter"], ["-k"], ["--retry", "1"]));

    private void Add(params string[] option) => _options.Add(option);

    private string File() => One("lines.txt", "one.json", "photo.png", "sub/photo.png", "my file.PDF");

    private string Text() => string.Concat(_random.GetItems(Pieces, _random.Next(0, 5)));

    private string AsciiText() => string.Concat(_random.GetItems(AsciiPieces, _random.Next(1, 5)));

    private bool Chance(int oneIn) => _random.Next(oneIn) == 0;

    private T One<T>(params T[] choices) => choices[_random.Next(choices.Length)];
}
