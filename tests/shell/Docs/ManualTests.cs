using System.Text.RegularExpressions;

namespace Hyperscale.Det.Tests.Shell.Docs;

/// <summary>What holds for every page of the manual.</summary>
public sealed class ManualTests
{
    [Fact]
    public void The_index_links_every_page() =>
        HasNo(Manual.Pages.Except(LinksOf("README.md").Select(link => link.File).Append("README.md")));

    [Fact]
    public void Every_link_to_a_heading_finds_it() => HasNo(
        from page in Manual.Pages
        from link in LinksOf(page)
        let target = link.File == "" ? page : Path.Combine(Path.GetDirectoryName(page)!, link.File)
        where link.Anchor != "" && !AnchorsOf(target).Contains(link.Anchor)
        select $"{page}: {link.File}#{link.Anchor}");

    [Theory]
    [InlineData(@"\b(an|the|each|its|one|every) answers?\b", "response")]
    [InlineData(@"\b(a|the|each|every|one|this|next|last|first) run\b", "iteration, job or attempt")]
    [InlineData(@"\bpacked\b", "compressed")]
    [InlineData(@"\b(an|the|new|old) authority\b", "certificate authority")]
    [InlineData(@"\bblanks?\b", "space")]
    public void Pages_use_the_words_that_testers_search_for(string pattern, string word) =>
        HasNo(Find(pattern, Manual.Pages).Select(found => $"{found}; write {word}"));

    [Fact]
    public void Only_the_page_on_upgrades_speaks_of_older_releases() => HasNo(Find(
        @"\b(older|earlier) (release|version)s?\b|\b(?!Ed25519)(?=\d*[a-f])(?=[a-f]*\d)[0-9a-f]{7,8}\b",
        Manual.Pages.Except(["upgrades.md"])));

    private static void HasNo(IEnumerable<string> faults)
    {
        var all = string.Join('\n', faults);
        Assert.True(all == "", $"Correct shell/docs:\n{all}");
    }

    private static IEnumerable<string> Find(string pattern, IEnumerable<string> pages) =>
        from page in pages
        let prose = Regex.Replace(Manual.TextOf(page), "`[^`\n]+`", "`").Replace('\n', ' ')
        from found in Regex.Matches(prose, pattern, RegexOptions.IgnoreCase)
        select $"{page} has '{found.Value}'";

    private static IEnumerable<(string File, string Anchor)> LinksOf(string page) =>
        Regex.Matches(Manual.TextOf(page), @"\]\(([\w./-]*)#?([\w-]*)\)")
            .Select(link => (link.Groups[1].Value, link.Groups[2].Value));

    private static IEnumerable<string> AnchorsOf(string page) =>
        from heading in Regex.Matches(Manual.TextOf(page), "(?m)^#+ (.*)$")
        select Regex.Replace(heading.Groups[1].Value.ToLowerInvariant(), @"[^\w -]", "").Replace(' ', '-');
}
