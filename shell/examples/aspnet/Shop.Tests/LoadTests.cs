using Hyperscale.Det.Testing;
using Microsoft.AspNetCore.Mvc.Testing;
using Xunit;

public sealed class LoadTests
{
    [Theory]
    [InlineData("products")]
    [InlineData("search")] // This page is slow, so its test fails.
    public async Task A_page_is_fast_under_load(string path)
    {
        await using var shop = new WebApplicationFactory<Program>();
        shop.UseKestrel(port: 0);
        var options = new RunOptions
        {
            Target = shop.CreateClient().BaseAddress!.ToString(),
            Variables = { ["path"] = path },
            Cluster = ClusterAddress.FromEnvironment(),
        };

        await LoadTest.RunAsync(
            JobSource.FromFile("page.yaml"), options, TestContext.Current.CancellationToken);
    }
}
