using System.Collections.Concurrent;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;

namespace Hyperscale.Det.Tests.Shell.Docs;

/// <summary>The API that the recipes test. A wrong request gets the status 400.</summary>
internal sealed class RecipeTarget : IAsyncDisposable
{
    public static readonly byte[] Photo = [.. Enumerable.Range(0, 70_000).Select(at => (byte)(at % 256))];

    private const string Token = """data: {"choices":[{"delta":{"content":"a"}}]}""" + "\n\n";

    private readonly WebApplication _server;
    private readonly ConcurrentDictionary<string, int> _polls = new();

    public RecipeTarget()
    {
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrelCore().UseUrls("http://127.0.0.1:0");
        _server = builder.Build();
        _server.Run(RespondAsync);
    }

    /// <summary>The bodies of its responses.</summary>
    public ConcurrentQueue<string> Log { get; } = new();

    /// <summary>Replaces a part of its responses, which keep the status 200.</summary>
    public (string Good, string Bad)? Fault { get; init; }

    public async Task<string> StartAsync()
    {
        await _server.StartAsync();
        return _server.Urls.Single();
    }

    public ValueTask DisposeAsync() => _server.DisposeAsync();

    private static string Form(string id, string action, string fields) =>
        $"<form id={id} method=post action={action}><input type=hidden name=csrf value=c>{fields}</form>";

    private static async Task<bool> IsPhotoAsync(Stream body)
    {
        using var bytes = new MemoryStream();
        await body.CopyToAsync(bytes);
        return bytes.ToArray().SequenceEqual(Photo);
    }

    private async Task RespondAsync(HttpContext context)
    {
        var body = await BodyForAsync(context.Request);
        if (Fault is var (good, bad)) body = body?.Replace(good, bad, StringComparison.Ordinal);
        context.Response.StatusCode = body is null ? 400 : 200;
        context.Response.ContentType = body is ['{', ..] ? "application/json"
            : body is ['<', ..] ? "text/html"
            : "text/event-stream";
        Log.Enqueue(body ?? "refused");
        await context.Response.WriteAsync(body ?? "");
    }

    private async Task<string?> BodyForAsync(HttpRequest request)
    {
        var auth = request.Headers.Authorization.ToString();
        var form = request.HasFormContentType ? await request.ReadFormAsync() : FormCollection.Empty;
        var json = request.HasJsonContentType() ? await JsonNode.ParseAsync(request.Body) : null;
        return $"{request.Method}{request.Path}".Split('/') switch
        {
            ["GET", "products"] => """{"products":[]}""",
            ["POST", "oauth", "token"] when form["grant_type"] == "client_credentials"
                && auth == $"Basic {Convert.ToBase64String("load-test:your-secret"u8)}" =>
                """{"access_token":"t1"}""",
            ["GET", "orders"] when auth == "Bearer t1" => """{"orders":[]}""",
            ["POST", "exports"] => $$"""{"id":"{{Guid.NewGuid()}}"}""",
            ["GET", "exports", var id] => $$"""{"state":"{{StateOf(id)}}"}""",
            ["GET", "exports", var id, "file"] when _polls[id] == 2 => """{"rows":[]}""",
            ["POST", "photos"] when await IsPhotoAsync(form.Files["photo"]!.OpenReadStream()) => "{}",
            ["PUT", "photos", _] when await IsPhotoAsync(request.Body) => """{"stored":true}""",
            ["POST", "graphql"] when json!["variables"] is null => """{"data":{"products":[{"id":"p7"}]}}""",
            ["POST", "graphql"] when (string?)json["variables"]!["id"] == "p7" =>
                """{"data":{"addToCart":{"total":1}}}""",
            ["POST", "v1", "chat", "completions"] when auth == "Bearer your-key" && (bool)json!["stream"]! =>
                Token + Token + "data: [DONE]\n\n",
            ["GET", "login"] => Form("login", "/account", "<input name=user><input name=password>"),
            ["POST", "account"] when form["csrf"] == "c" => "<img src=logo><a class=product href=cup></a>",
            ["GET", "cup"] => Form("cart", "/cart", "<input name=count><button name=add></button>"),
            ["GET", "logo"] or ["GET", "api", _] => "{}",
            ["POST", "cart"] when form["count"] == "2" => Form("pay", "/pay", ""),
            ["POST", "pay"] when form["csrf"] == "c" => "<p>Thank you",
            _ => null,
        };
    }

    private string StateOf(string export) =>
        _polls.AddOrUpdate(export, 1, (_, polls) => polls + 1) < 2 ? "running" : "done";
}
