using System.Diagnostics;
using System.Text.RegularExpressions;
using Hyperscale.Det.Tests.Shell.Load.Targets;

namespace Hyperscale.Det.Tests.Shell.Cli.JobFiles.Import;

/// <summary>The target gets the same from a converted command as from the real curl, or a note says
/// why not.</summary>
/// <remarks>The real bash reads what is quoted for it. For other shells, curl gets the words that were
/// quoted.</remarks>
[NeedsLinux]
[Slow]
public sealed class CurlJudgeTests : IDisposable
{
    // What a note allows to differ.
    private static readonly (string Note, string Part)[] Excuses =
    [
        ("keeps the method of -X", @"^\S+ /new [\s\S]*"),
        ("drops Content-Type too", @"(?<=^\S+ /new [\s\S]*)content-type:.*\n"),
        ("percent-encodes", @"(?<=^\S+ \S*)([""|{}\\\x80-\xFF]|%(22|7[BCD]|5C|[89A-F].))"),
        ("sends the method as", "^(delete|DELETE)"),
        ("printable ASCII", @"x-\d+: .*[\x80-\xFF]\n"),
        ("end with CR LF", @"\r|%0D|authorization: Basic .*"),
        ("is repeated", @"x-twice: .*\n"),
        ("first file", @"name=""f""[\s\S]*"),
    ];

    private readonly Replays _replays = new(request => request.Line.Split(' ', '/', '?') switch
    {
        [_, _, "moved", var status, ..] =>
            new ScriptedResponse($"HTTP/1.1 {status} Moved\r\nLocation: /new\r\nContent-Length: 0\r\n\r\n"),
        _ => ScriptedResponse.Status(200, ""),
    });

    public CurlJudgeTests()
    {
        Directory.CreateDirectory(Path.Combine(_replays.Folder, "sub"));
        foreach (var (name, bytes) in CurlSamples.Files)
            File.WriteAllBytes(Path.Combine(_replays.Folder, name), bytes);
        // The target never asks for the body.
        File.WriteAllText(Path.Combine(_replays.Folder, ".curlrc"), "expect100-timeout = 0.001\n");
    }

    public void Dispose() => _replays.Dispose();

    [Fact]
    public Task Drawn_commands_send_the_same() => CompareAsync(first: 0, count: 50);

    [Fact(Explicit = true)]
    public Task Many_drawn_commands_send_the_same() => CompareAsync(first: 50, count: 1750);

    [Theory]
    [InlineData("curl URL --data-binary @- <<'END'\n{\"a\": \"$x\\\\\"}\n\nEND\ncurl URL/b -c /dev/null")]
    [InlineData("curl URL -d @- <<-END | cat\n\ta=\\$1\\\n&b='2'\n\tEND\n")]
    [InlineData("curl URL --json @- <<< '[1]' >/dev/null 2>&1")]
    [InlineData("curl URL --data-binary @- < photo.png # it's a comment")]
    [InlineData("curl URL -d a\\ b\"c\"'d'$'\\x41\\101\\u00e9\\e\\q\\xc3\\xa9\\cA'>/dev/null")]
    [InlineData("curl URL -d $'a\\u0000b'c -d 'x=^\"y\"' -d $")]
    [InlineData("curl URL -d '' && curl URL -X POST; curl -- URL/c")]
    [InlineData("curl URL/ -T '{one.json,lines.txt}' --request-target '/x?y'")]
    public async Task What_bash_does_for_a_command_is_done(string text)
    {
        await SkipWithoutCurlAsync();
        text = text.Replace("URL", _replays.Target.Url);

        var wanted = await _replays.WatchAsync(() => BashAsync(text));

        Assert.NotEmpty(wanted);
        Assert.Equal(wanted, (await _replays.ReplayAsync(text)).Requests);
    }

    private async Task CompareAsync(int first, int count)
    {
        await SkipWithoutCurlAsync();
        var (differences, named, refused) = (new List<string>(), 0, 0);
        for (var seed = first; seed < first + count; seed++)
        {
            var options = new CurlSamples(seed, _replays.Target.Url).Draw();
            var quoting = Quoting.All[seed % Quoting.All.Count];
            if (!options.SelectMany(words => words).All(quoting.CanWrite)) quoting = Quoting.Postman;
            var text = quoting.Write(options);
            var wanted = await _replays.WatchAsync(
                () => BashAsync(quoting.IsBash ? text : Quoting.Postman.Write(options)));
            var (got, notes) = await _replays.ReplayAsync(text);
            if (wanted.Count == 0) refused++;
            if (wanted.SequenceEqual(got)) continue;
            if (Unnamed(wanted, notes).SequenceEqual(Unnamed(got, notes))) named++;
            else differences.Add($"seed {seed}, {quoting.Name}: {text}\n{Shown(wanted, got, notes)}");
        }

        TestContext.Current.SendDiagnosticMessage(
            $"{count} commands: {refused} refused by curl, {named} named, {differences.Count} differ");
        Assert.True(differences.Count == 0, string.Join("\n\n", differences.Take(10)));
        Assert.InRange(named + refused, 0, count / 4);
    }

    private static IEnumerable<string> Unnamed(List<string> requests, IReadOnlyList<string> notes) =>
        requests.Select(request => Excuses.Where(excuse => notes.Any(note => note.Contains(excuse.Note)))
            .Aggregate(request, (rest, excuse) => Regex.Replace(rest, excuse.Part, "")));

    private static string Shown(List<string> wanted, List<string> got, IReadOnlyList<string> notes)
    {
        static string Of(IEnumerable<string> requests) =>
            string.Concat(string.Join(" || ", requests).Replace("\r\n", "¶").Replace('\n', '|').Take(700));

        return $"curl: {Of(wanted.Except(got))}\njob:  {Of(got.Except(wanted))}\nnotes: {Of(notes)}";
    }

    private async Task SkipWithoutCurlAsync() => Missing.SkipWhen(
        await BashAsync("curl --help all | grep -q -e --url-query") != 0,
        "no curl 7.87 or later is installed");

    private async Task<int> BashAsync(string text)
    {
        var start = new ProcessStartInfo("bash", ["-c", $"exec </dev/null >/dev/null 2>&1\n{text}"])
        {
            WorkingDirectory = _replays.Folder,
            Environment = { ["CURL_HOME"] = _replays.Folder, ["LC_ALL"] = "C.UTF-8", ["no_proxy"] = "*" },
        };
        using var bash = Process.Start(start)!;
        await bash.WaitForExitAsync().WaitAsync(TimeSpan.FromSeconds(60));
        return bash.ExitCode;
    }
}
