using System.Net;
using System.Net.Http.Headers;
using System.Text.Json;
using Hyperscale.Det.Shell.Cli.TestTarget;

namespace Hyperscale.Det.Tests.Shell.Cli.TestTarget;

public sealed class ShopTests
{
    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_user_logs_in_by_json_or_by_a_form_and_pays_with_the_token()
    {
        await using var target = await TargetServer.StartAsync(TargetOptions.Default, Cancellation);
        using var client = new HttpClient { BaseAddress = new Uri(target.Url) };
        using var json = new StringContent("""{ "user": "Zoë" }""");
        using var form = new FormUrlEncodedContent([new("user", "Zoë"), new("password", "x")]);
        foreach (var login in (HttpContent[])[json, form])
        {
            using var response = await client.PostAsync("/login", login, Cancellation);
            using var read = JsonDocument.Parse(await response.Content.ReadAsStringAsync(Cancellation));
            var token = read.RootElement.GetProperty("token").GetString()!;
            using var pay = new HttpRequestMessage(HttpMethod.Post, "/pay");
            pay.Headers.Authorization = new AuthenticationHeaderValue("Bearer", token);
            using var paid = await client.SendAsync(pay, Cancellation);

            Assert.Equal(
                """{"paid":true,"account":"Zo\u00EB"}""", await paid.Content.ReadAsStringAsync(Cancellation));
        }

        using var accounts = JsonDocument.Parse(await client.GetStringAsync("/stats/accounts", Cancellation));
        Assert.Equal(2, accounts.RootElement.GetProperty("Zoë").GetProperty("payments").GetInt32());
    }

    [Theory]
    [InlineData("/login", "{}", null, HttpStatusCode.BadRequest)]
    [InlineData("/login", "user", null, HttpStatusCode.BadRequest)]
    [InlineData("/cart", """{ "product": 1 }""", null, HttpStatusCode.Unauthorized)]
    [InlineData("/pay", "", "616e6e61.0000000000000000", HttpStatusCode.Unauthorized)]
    [InlineData("/pay", "", null, HttpStatusCode.OK)]
    public async Task What_lacks_a_user_or_a_token_is_refused(
        string path, string body, string? token, HttpStatusCode status)
    {
        await using var target = await TargetServer.StartAsync(TargetOptions.Default, Cancellation);
        using var client = new HttpClient();
        using var request = new HttpRequestMessage(HttpMethod.Post, target.Url + path);
        request.Content = new StringContent(body);
        if (token is not null) request.Headers.Authorization = new AuthenticationHeaderValue("Bearer", token);
        using var response = await client.SendAsync(request, Cancellation);

        Assert.Equal(status, response.StatusCode);
    }

    [Fact]
    public async Task Paths_are_counted_with_their_errors()
    {
        await using var target = await TargetServer.StartAsync(TargetOptions.Default, Cancellation);
        using var client = new HttpClient { BaseAddress = new Uri(target.Url) };
        foreach (var path in (string[])["/products", "/products/10", "/products/11?x=1", "/about"])
            using (await client.GetAsync(path, Cancellation)) { }

        using var counts = JsonDocument.Parse(await client.GetStringAsync("/stats/paths", Cancellation));

        Assert.Equal(
            ["GET /about 1 0", "GET /products 1 0", "GET /products/{id} 2 1"],
            counts.RootElement.EnumerateObject().Select(path =>
                $"{path.Name} {path.Value.GetProperty("served")} {path.Value.GetProperty("errors")}"));
    }
}
