using System.Text.RegularExpressions;
using Hyperscale.Det.Tests.Shell.Cli;

namespace Hyperscale.Det.Tests.Shell.Docs;

/// <summary>Does what a page tells its reader, in an empty folder.</summary>
/// <remarks>An <c>sh</c> block must succeed, unless a comment names another exit code. A <c>text</c> block
/// has lines of its output, where … stands for any words. Any other block is a file, and names it in its
/// first line.</remarks>
internal sealed class PageFollower : IAsyncDisposable
{
    private const string Start = "hyperscale() { \"$0\" \"$@\"; }; cd \"$1\"; export HYPERSCALE_GATE=$2";

    private CliProcess? _server;
    private string _output = "";

    public string Folder { get; } = Directory.CreateTempSubdirectory("hyperscale-test-").FullName;

    /// <summary>Replaces the target's URL in commands.</summary>
    public string Target { get; set; } = "";

    public string Gate { get; set; } = "";

    public async Task FollowAsync(string page)
    {
        foreach (Match block in Regex.Matches(page, @"(?ms)^```(\w+)\n(.*?)\n```$"))
        {
            var (kind, text) = (block.Groups[1].Value, block.Groups[2].Value);
            if (kind == "text") Assert.All(text.Split('\n'), Expect);
            else if (kind != "sh") Save(text);
            else if (text.Split(' ') is [_, "target", "--port", _, .. var options])
                Target = await ServeAsync(["target", "--port", "0", .. options]);
            else if (text.Split(' ') is [_, "dev", .. var shape]) await StartDevAsync(shape);
            else await RunAsync(text);
        }
    }

    /// <summary>Runs a command in the reader's other terminal, and returns the URL that it prints.</summary>
    public async Task<string> ServeAsync(params string[] arguments)
    {
        if (_server is not null) await _server.DisposeAsync();
        _server = CliProcess.Start(arguments);
        return Regex.Match(await _server.LineAsync("http://"), @"http://[\d.]+:\d+").Value;
    }

    public async ValueTask DisposeAsync()
    {
        if (_server is not null) await _server.DisposeAsync();
        Directory.Delete(Folder, recursive: true);
    }

    private async Task StartDevAsync(string[] shape)
    {
        Gate = await ServeAsync(["dev", "--http", "127.0.0.1:0", .. shape]);
        Target = (await _server!.LineAsync("test target at ")).Split(' ')[^1];
    }

    private static string WithoutNumbers(string text) => Regex.Replace(text, @" *\d[\d.]*| +", " ");

    private void Expect(string line)
    {
        var pattern = Regex.Escape(WithoutNumbers(line)).Replace("…", ".+", StringComparison.Ordinal);
        Assert.True(Regex.IsMatch(WithoutNumbers(_output), $"(?m)^{pattern}$"), $"{line}\n\n{_output}");
    }

    // The test has no hours, and a busy machine must not cross a threshold on latency.
    private void Save(string text)
    {
        text = Regex.Replace(text, @"duration: \d+[smh]", "duration: 3s");
        text = Regex.Replace(text, @"warmUp: \w+", "warmUp: 1s");
        text = Regex.Replace(text, @"Ms < \d+", "Ms < 60000") + "\n";
        var words = text.Split('\n')[0].Split(' ');
        if (words is [_, "add", "to", var name]) File.AppendAllText(Path.Combine(Folder, name), text);
        else File.WriteAllText(Path.Combine(Folder, words[1]), text);
    }

    private async Task RunAsync(string commands)
    {
        commands = Regex.Replace(commands, @"https://api\.example|http://127\.0\.0\.1:(8080|8399)", Target);
        await using var shell = CliProcess.StartBy(["bash", "-ec", $"{Start}\n{commands}"], Folder, Gate);
        (var code, _output, var errors) = await shell.EndAsync();
        var expected = commands.Split("# exit code ").ElementAtOrDefault(1) ?? "0";
        Assert.True($"{code}" == expected, $"{commands}\nended with {code}:\n{_output}\n{errors}");
    }
}
