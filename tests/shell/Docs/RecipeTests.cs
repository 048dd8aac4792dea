using Hyperscale.Det.Jobs;
using Hyperscale.Det.Shell.Workloads.LoadTools;

namespace Hyperscale.Det.Tests.Shell.Docs;

/// <summary>Runs the commands and job files of the tutorial and of each recipe.</summary>
[NeedsLinux]
[Slow]
public sealed class RecipeTests
{
    // What the target responds when a recipe has reached its goal.
    private static readonly Dictionary<string, string> Goals = new()
    {
        ["oauth"] = "orders",
        ["polling"] = "rows",
        ["uploads"] = "stored",
        ["graphql"] = "addToCart",
        ["llm-streams"] = "[DONE]",
        ["web-app"] = "Thank you",
        ["spike"] = "products",
        ["soak"] = "products",
        ["from-k6"] = "products",
        ["vus-or-rate"] = "",
    };

    // InstallTests follows the recipe for ASP.NET. That for Socket.IO needs such a server and three minutes.
    public static TheoryData<string> Recipes => AtNight.AllBut(
        "oauth",
        Directory.GetFiles(Manual.PathOf("recipes")).Select(one => Path.GetFileName(one)[..^3])
            .Except(["aspnet", "socket-io"]));

    [Fact(Explicit = true)]
    public async Task The_tutorial_ends_with_a_test_for_each_threshold()
    {
        await using var reader = new PageFollower();

        await reader.FollowAsync(Manual.TextOf("tutorial.md"));

        var junit = File.ReadLines(Path.Combine(reader.Folder, "junit.xml"));
        Assert.Matches("<testcase [^>]*errorRate.*<testcase [^>]*p95Ms", string.Concat(junit));
    }

    [Theory]
    [MemberData(nameof(Recipes))]
    public async Task A_recipe_reaches_its_goal(string recipe)
    {
        var page = Manual.TextOf($"recipes/{recipe}.md");
        if (ToolAdapter.Find(LoadTool.K6) is null)
            page = page.Replace("run k6.yaml", "validate k6.yaml", StringComparison.Ordinal);
        await using var target = new RecipeTarget();
        await using var reader = new PageFollower();
        reader.Target = await target.StartAsync();
        if (recipe == "soak") reader.Gate = await reader.ServeAsync("dev", "--http", "127.0.0.1:0");
        await File.WriteAllBytesAsync(
            $"{reader.Folder}/photo.jpg", RecipeTarget.Photo, TestContext.Current.CancellationToken);

        await reader.FollowAsync(page);

        Assert.DoesNotContain("refused", target.Log);
        Assert.Contains(Goals[recipe], string.Concat(target.Log), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("polling", "done", "failed")]
    [InlineData("graphql", "1}}", "1}},\"errors\":[{}]", Explicit = true)]
    [InlineData("graphql", "{\"data\":{\"addToCart", "<html>", Explicit = true)]
    [InlineData("llm-streams", "[DONE]", "{}", Explicit = true)]
    [InlineData("llm-streams", "\"a\"", "\"\"", Explicit = true)]
    public async Task A_recipe_notices_a_failure_with_status_200(string recipe, string good, string bad)
    {
        await using var target = new RecipeTarget { Fault = (good, bad) };
        await using var reader = new PageFollower();
        reader.Target = await target.StartAsync();

        await reader.FollowAsync(Manual.TextOf($"recipes/{recipe}.md")
            .Replace("hyperscale run", "hyperscale try", StringComparison.Ordinal)
            .Replace("api.example", "api.example # exit code 6", StringComparison.Ordinal));

        Assert.Contains(bad, target.Log.Last(), StringComparison.Ordinal);
    }
}
