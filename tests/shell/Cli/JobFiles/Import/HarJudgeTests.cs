using System.Text;
using Hyperscale.Det.Tests.Shell.Load.Targets;
using PuppeteerSharp;

namespace Hyperscale.Det.Tests.Shell.Cli.JobFiles.Import;

/// <summary>The target gets the same from a converted recording as from the browser that made it.</summary>
/// <remarks>Chromium's own developer tools write the HAR file.</remarks>
public sealed class HarJudgeTests
{
    private const int PatienceMs = 120_000;

    private const string Page = """
        <link rel="icon" href="data:,"><link rel="stylesheet" href="/style.css">
        <form method="post" action="/login"><input name="user" value="Jürgen ~*+&amp;">
          <input name="tag" value="a"><input name="tag" value="${b}"></form>
        <form method="post" action="/upload" enctype="multipart/form-data">
          <textarea name="títle">日本&#10;語</textarea><input type="file" name="photo"></form>
        <form action="/search"><input name="q" value="é &amp; [1]"></form>
        """;

    private const string Requests = """
        async () => {
          let seed = 1;
          const one = list => list[(seed = seed * 48271 % 2147483647) % list.length];
          const pieces = ['a', ' ', 'é', '日本', '😀', '"', '\\', '\n', '${x}', '&', '=', '%', '+', '<', '~'];
          const text = () => one(pieces) + one(pieces) + one(pieces);
          const form = () => {
            const data = new FormData();
            data.append(one(['a', 'é"']), text());
            data.append('f', new Blob([text()], { type: 'text/csv' }), 'rows.csv');
            return data;
          };
          const json = { 'Content-Type': 'application/json' };
          const kinds = [
            () => ({ method: one(['GET', 'HEAD', 'DELETE', 'POST']),
              headers: { 'X-Id': '${id}', Empty: '' } }),
            () => ({ method: 'POST', headers: json, body: JSON.stringify({ a: text(), n: [1.5, null] }) }),
            () => ({ method: 'PUT', headers: json, body: JSON.stringify({ a: text() }, null, 2) }),
            () => ({ method: 'POST', body: new URLSearchParams([['a', text()], [one(['a', 'b']), text()]]) }),
            () => ({ method: 'PATCH', body: text() }),
            () => ({ method: 'POST', body: form() }),
            () => ({ method: 'PUT', body: new Uint8Array([0, 255, 128, 159, one([10, 200]), 65]) }),
          ];
          document.cookie = 'theme=dark';
          for (let i = 0; i < 42; i++) {
            const path = one(['/api', '/é/%7E', '/a;b', '/fails',
              '/api?a[]=1&b=' + encodeURIComponent(text())]);
            await (await fetch(path, kinds[i % kinds.length]())).text();
          }
          for (const path of ['/again', '/tagged', '/tagged', '/logout', '/api'])
            await (await fetch(path, path === '/again' ? { method: 'POST', body: 'x' } : {})).text();
        }
        """;

    [Fact(Explicit = true)]
    public async Task A_session_of_chromium_sends_the_same()
    {
        using var replays = new Replays(Answer);
        var photo = Path.Combine(replays.Folder, "photo.png");
        await File.WriteAllBytesAsync(
            photo, CurlSamples.Files["photo.png"], TestContext.Current.CancellationToken);
        var recording = "";

        var wanted =
            await replays.WatchAsync(async () => recording = await RecordAsync(replays.Target.Url, photo));
        // The tools ask for this by themselves, and do not record it.
        wanted.RemoveAll(request => request.StartsWith("GET /.well-known/", StringComparison.Ordinal));
        var (got, notes) = await replays.ReplayAsync(recording);

        TestContext.Current.SendDiagnosticMessage(
            $"{wanted.Count} requests, {wanted.Count(request => !got.Contains(request))} differ; "
            + string.Join("; ", notes));
        Assert.InRange(wanted.Count, 50, 63);
        Assert.All(wanted.Zip(got), pair => Assert.True(pair.First == pair.Second, $"{pair}"));
        Assert.Equal(wanted.Count, got.Count);
        Assert.Contains(notes, note => note.Contains("the recording does not have photo.png"));
    }

    private static ScriptedResponse Answer(ScriptedRequest request)
    {
        var (status, headers, body) = request.Line.Split(' ', '?')[1] switch
        {
            "/login" => (302, "Location: /home\r\nSet-Cookie: sid=a,b; HttpOnly\r\nSet-Cookie: n=1", ""),
            "/logout" => (200, "Set-Cookie: sid=; Max-Age=0", ""),
            "/again" => (307, "Location: /api", ""),
            "/fails" => (503, "Retry-After: 1", ""),
            "/style.css" => (200, "Content-Type: text/css\r\nCache-Control: max-age=600", "p {}"),
            "/tagged" when request.Text.Contains("If-None-Match") => (304, "ETag: \"1\"", ""),
            "/tagged" => (200, "ETag: \"1\"\r\nCache-Control: no-cache", "tagged"),
            "/" or "/home" or "/upload" or "/search" => (200, "Content-Type: text/html; charset=utf-8", Page),
            _ => (200, "Cache-Control: no-store", ""),
        };
        body = Encoding.Latin1.GetString(Encoding.UTF8.GetBytes(body));
        return new($"HTTP/1.1 {status} Scripted\r\n{headers}\r\nContent-Length: {body.Length}\r\n\r\n{body}");
    }

    private static async Task<string> RecordAsync(string url, string photo)
    {
        var port = FreePorts.Take();
        var address = $"127.0.0.1:{port}";
        var options = Node.Pages.Browser.CreateOptions(
            "--disable-background-networking", $"--remote-debugging-port={port}",
            $"--remote-allow-origins=http://{address}");
        options.Timeout = PatienceMs;
        await using var browser = await Puppeteer.LaunchAsync(options);
        var (page, tools) = (await browser.NewPageAsync(), await browser.NewPageAsync());
        page.DefaultTimeout = tools.DefaultTimeout = PatienceMs;
        var id = (await page.Client.SendAsync("Target.getTargetInfo"))!.Value
            .GetProperty("targetInfo").GetProperty("targetId");
        await tools.GoToAsync($"http://{address}/devtools/devtools_app.html?ws={address}/devtools/page/{id}");
        await ListenAsync(tools, page);
        await page.BringToFrontAsync();
        await page.GoToAsync(url);
        // The tools lose the body of an upload when the page changes again.
        foreach (var form in (int[])[0, 2, 1])
        {
            await (await page.QuerySelectorAsync("[type=file]")).UploadFileAsync(photo);
            await Task.WhenAll(
                page.WaitForNavigationAsync(),
                page.EvaluateExpressionAsync($"document.forms[{form}].submit()"));
        }

        await page.EvaluateFunctionAsync(Requests);
        await CatchUpAsync(tools, page, "end");
        return await tools.EvaluateFunctionAsync<string>("""
            async () => {
              const har = await import('./models/har/har.js');
              return JSON.stringify({ log: await har.Log.Log.build([...seen], { sanitize: false }) });
            }
            """);
    }

    private static async Task ListenAsync(IPage tools, IPage page)
    {
        await tools.WaitForSelectorAsync(".root-view");
        await tools.EvaluateFunctionAsync("""
            async () => {
              const logs = await import('./models/logs/logs.js');
              window.seen = new Set();
              logs.NetworkLog.NetworkLog.instance()
                .addEventListener('RequestAdded', added => seen.add(added.data.request));
            }
            """);
        await CatchUpAsync(tools, page, "start");
    }

    // The tools have seen everything once they have seen a request that needs no server.
    private static async Task CatchUpAsync(IPage tools, IPage page, string mark)
    {
        using var patience = new CancellationTokenSource(PatienceMs);
        do
        {
            await page.EvaluateExpressionAsync($"fetch('data:,{mark}').then(answer => answer.text())");
            await Task.Delay(200, patience.Token);
        }
        while (!await tools.EvaluateExpressionAsync<bool>(
            $"[...seen].some(request => request.url() === 'data:,{mark}')"));
    }
}
