using Xunit.Sdk;

namespace Hyperscale.Det.Tests.Shell.Docs;

/// <summary>The tests of the manual must fail when a page shows what the program does not print.</summary>
[NeedsLinux]
public sealed class PageFollowerTests
{
    private const string Command = "echo 'dc-b is first, after 12 jobs'";

    [Theory]
    [InlineData("dc-b is first, after 7 jobs")]
    [InlineData("dc-b is … jobs")]
    public Task A_page_may_show_other_numbers_and_leave_out_words(string line) => FollowAsync(Command, line);

    [Theory]
    [InlineData("dc-b is first")]
    [InlineData("dc-a is … jobs")]
    [InlineData("dc-b is … workers")]
    [InlineData("dc-b is first, after 12 jobs…")]
    public Task A_page_with_other_words_fails(string line) =>
        Assert.ThrowsAsync<AllException>(() => FollowAsync(Command, line));

    [Theory]
    [InlineData($"{Command}; exit 1")]
    [InlineData($"{Command} # exit code 1")]
    public Task A_command_with_another_exit_code_fails(string command) =>
        Assert.ThrowsAsync<TrueException>(() => FollowAsync(command, "dc-b is … jobs"));

    private static async Task FollowAsync(string command, string line)
    {
        await using var follower = new PageFollower();
        await follower.FollowAsync($"```sh\n{command}\n```\n\n```text\n{line}\n```\n");
    }
}
