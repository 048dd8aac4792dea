namespace Hyperscale.Det.Benchmarks.Features;

/// <summary>One feature of job files, and the cheapest way to do the same in k6.</summary>
/// <remarks><c>@/</c> stands for the folder of the drawn bodies, <c>ROOT</c> for a URL that takes anything,
/// and <c>ECHO</c> for a WebSocket that returns each message.</remarks>
/// <param name="Steps">In YAML.</param>
/// <param name="OfK6">An expression of JavaScript that is true if it has worked.</param>
internal sealed record Feature(string Name, string Steps, string OfK6)
{
    private const string Items = "items.json";
    private const string Cards = "cards.html";
    private const string Orders = "orders.xml";

    /// <summary>Whether each request is written to a file.</summary>
    public bool IsLogged { get; init; }

    /// <summary>Whether the load is a named stage, with a threshold on each of its steps.</summary>
    public bool IsStaged { get; init; }

    /// <summary>Whether the size of the drawn bodies matters.</summary>
    public bool HasSize =>
        Steps.Contains("@/", StringComparison.Ordinal) || Steps.Contains(Items, StringComparison.Ordinal);

    public static IReadOnlyList<Feature> All { get; } =
    [
        new("body not read", "{ url: '@/items.json' }", "http.get('@/items.json', dropped).status"),
        Checking("text", Items, "text: the end", "body.includes('the end')"),
        Extracting("json, first member", Items, "json: $.token", "json('token')"),
        Extracting("json, last member", Items, "json: $.last", "json('last')"),
        Extracting("json, wildcard", Items, "json: '$.items[*].id', match: random", "json('items.#.id')"),
        Extracting(
            "json, filter", Items, "json: '$.items[?@.price < 10].id', match: random",
            "json('items.#(price<10)#.id')"),
        Extracting("json, descendant", Items, "json: $..last", "json('@dig:last')"),
        Extracting("json, slice", Items, "json: '$.items[:5].id', match: random", "json('items.#.id')"),
        Extracting(
            "json, filter with or", Items,
            "json: '$.items[?@.price < 10 || @.price > 80].id', match: random",
            "json('[items.#(price<10)#.id,items.#(price>80)#.id]')"),
        Extracting(
            "json, filter by presence", Items, "json: '$.items[?@.tags[0]].id', match: random",
            "json('items.#(tags.0)#.id')"),
        Extracting(
            "json, filter by pattern", Items, "json: '$.items[?search(@.name, \"[a-z]\")].id', match: random",
            "json('items.#(name%\"*\")#.id')"),
        Checking(
            "json, check of all", Items, "json: '$.items[*].price', above: 0, match: all",
            "json('items.#(price<=0)#').length === 0"),
        Extracting("gzip", "items.gzip", "json: $.token", "json('token')"),
        Extracting("brotli", "items.br", "json: $.token", "json('token')"),
        Extracting(
            "regex, in the head", Cards, "regex: 'content=\"(\\w+)\"'", "body.match(/content=\"(\\w+)\"/)"),
        Extracting("regex, at the end", Cards, "regex: 'value=\"(\\w+)\"'", "body.match(/value=\"(\\w+)\"/)"),
        Extracting(
            "regex, all links", Cards, "regex: 'href=\"([^\"]+)\"', match: random",
            "body.match(/href=\"([^\"]+)\"/g)"),
        Selecting("css, in the head", Cards, "meta[name=csrf-token]", "content"),
        Selecting("css, at the end", Cards, "input[name=csrf]", "value"),
        Selecting("css, last row", "rows.html", "tr:last-child input", "value"),
        Selecting("css, sibling", Cards, "input[name=csrf] + input", "value"),
        Selecting("css, has", Cards, "form:has(button)", "action"),
        Selecting("css, contains", Cards, "a:contains(\"Next\")", "href"),
        Selecting("css, only a position", Cards, "nav > :first-child", "href"),
        Extracting(
            "css, first text", Cards, "css: .card .price", "html().find('.card .price').first().text()"),
        Extracting(
            "css, all links", Cards, "css: a.item, attribute: href, match: random",
            "html().find('a.item').last().attr('href')"),
        Extracting("css on XML", Orders, "css: total", "html().find('total').text()"),
        Extracting("xpath", Orders, "xpath: //total", "html().find('total').text()"),
        Clicking("click on a link", Cards, "#next", "clickLink"),
        Clicking("click on a form", Cards, "#buy", "submitForm"),
        Clicking("click beside checkboxes", "rows.html", "#buy", "submitForm"),
        new("stream", "{ url: '@/events.sse', stream: true, check: { c: { text: done } } }",
            "http.get('@/events.sse').body.split('\\n\\n').some(event => event === 'data: done')"),
        new("assets", "{ url: '@/cards.html', assets: true }",
            "http.get('@/cards.html').html().find('img, script, link').size() === 0"),
        new("parallel", "{ url: '@/items.json', repeat: 10, parallel: true }",
            "http.batch(Array(10).fill(['GET', '@/items.json', null, dropped])).length"),
        new("redirect", "{ url: '@/moved', redirects: 1 }", "http.get('@/moved', dropped).status"),
        new("form", "{ url: ROOT, form: { user: 'u${vu}', n: '${run}' } }",
            "http.post('ROOT', { user: `u${__VU}`, n: __ITER }).status"),
        new("json body with a formula", "{ url: ROOT, body: { sum: '${sha256(run)}' } }",
            "http.post('ROOT', JSON.stringify({ sum: sha256(`${__ITER}`, 'hex') })).status"),
        new("body from a template", "{ url: ROOT, bodyTemplate: template.json }",
            "http.post('ROOT', template.replaceAll('${vu}', __VU)).status"),
        new("forEach", "{ url: 'ROOT?n=${item}', forEach: [1, 2, 3, 4, 5, 6, 7, 8, 9, 10] }",
            "[1, 2, 3, 4, 5, 6, 7, 8, 9, 10].every(n => http.get(http.url`ROOT?n=${n}`, dropped).status)"),
        new("cookies", "{ url: ROOTcookies }, { url: ROOTcookies, extract: { v: { cookie: cart } } }",
            "http.get('ROOTcookies', dropped).status && http.get('ROOTcookies', dropped).cookies.cart"),
        new("webSocket, one message", "{ webSocket: { url: ECHO, send: 'n${vu}', await: 'n${vu}' } }",
            "echo('ECHO', 1)"),
        new("webSocket, 100 messages",
            "{ webSocket: { url: ECHO } }, { webSocket: { send: 'n${vu}', await: 'n${vu}' }, repeat: 100 }",
            "echo('ECHO', 100)"),
        new("webSocket, 100 binary messages",
            "{ webSocket: { url: ECHO, heartbeat: { ping: '2', pong: '3' } } }, "
            + "{ webSocket: { binary: hex, send: '6e0${vu}', await: n }, repeat: 100 }",
            "echoBytes('ECHO', 100)"),
        new("whole row as a body", "{ url: ROOT, body: '${rows}' }",
            "http.post('ROOT', rows[__ITER % rows.length]).status"),
        new("each request in a file", "{ url: ROOT }",
            "http.get('ROOT', dropped).status") { IsLogged = true },
        new("threshold on a stage", "{ url: ROOT }", "http.get('ROOT', tagged).status") { IsStaged = true },
        new("body from a file", "{ url: ROOT, bodyFile: items.json, headers: { Content-Type: text/plain } }",
            "http.post('ROOT', file).status"),
        new("multipart", "{ url: ROOT, multipart: [{ name: f, file: items.json }] }",
            "http.post('ROOT', { f: http.file(file, 'items.json') }).status"),
    ];

    private static Feature Extracting(string name, string file, string source, string ofResponse) => new(
        name, $"{{ url: '@/{file}', extract: {{ v: {{ {source} }} }} }}",
        $"http.get('@/{file}').{ofResponse}");

    private static Feature Checking(string name, string file, string check, string ofResponse) => new(
        name, $"{{ url: '@/{file}', check: {{ c: {{ {check} }} }} }}", $"http.get('@/{file}').{ofResponse}");

    private static Feature Selecting(string name, string file, string selector, string attribute) =>
        Extracting(
            name, file, $"css: '{selector}', attribute: {attribute}",
            $"html().find('{selector}').attr('{attribute}')");

    private static Feature Clicking(string name, string file, string selector, string method) => new(
        name, $"{{ url: '@/{file}' }}, {{ click: '{selector}' }}",
        $"http.get('@/{file}').{method}({{ selector: '{selector}', formSelector: '{selector}' }}).status");
}
