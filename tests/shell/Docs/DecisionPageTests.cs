namespace Hyperscale.Det.Tests.Shell.Docs;

/// <summary>Runs the example on the page of each decision, and looks for the lines that the page shows.
/// </summary>
[NeedsLinux]
[Slow]
public sealed class DecisionPageTests
{
    public static IEnumerable<string> Pages =>
        Manual.Pages.Where(page => page.StartsWith("decisions/", StringComparison.Ordinal));

    public static TheoryData<string> Shown => AtNight.AllBut("decisions/idempotency.md", Pages);

    [Fact]
    public void The_main_page_links_all_six() => Assert.Equal(
        6, Pages.Count(page =>
            new ReferencePage("../README.md").Text.Contains(page, StringComparison.Ordinal)));

    [Theory]
    [MemberData(nameof(Shown))]
    public async Task The_example_shows_its_decision(string page)
    {
        await using var reader = new PageFollower();
        foreach (var file in Directory.GetFiles(Path.Combine(Cli.Examples.Directory, "decisions"), "*.yaml"))
            File.Copy(file, Path.Combine(reader.Folder, Path.GetFileName(file)));
        var text = Manual.TextOf(page);

        await reader.FollowAsync(text);

        Assert.Matches(@"```text\n[^`]*\(AD-4\d\)", text);
    }
}
