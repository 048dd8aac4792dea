using System.Text;
using CsCheck;
using Hyperscale.Det.Shell.Cli.JobFiles;
using Hyperscale.Det.Shell.Cli.JobFiles.Import;
using Hyperscale.Det.Tests.Shell.Load.Targets;

namespace Hyperscale.Det.Tests.Shell.Cli.JobFiles.Import;

/// <summary>What the job file looks like, and what the user is told.</summary>
public sealed class CurlCommandTests
{
    [Theory]
    [InlineData("curl http://a.test", "{'url':'http://a.test/'}")]
    [InlineData("curl a.test:81/x -XPUT", "{'method':'PUT','url':'http://a.test:81/x'}")]
    [InlineData(
        "$ curl 'http://a.test/?q=1&r=2#top' \\\r\n  -H 'A: b' \\\r\n  --compressed",
        "{'url':'http://a.test/?q=1&r=2','headers':{'Accept-Encoding':'deflate, gzip, br, zstd','A':'b'}}")]
    [InlineData(
        "curl http://a.test -d user=anna -d p=a+b",
        "{'method':'POST','url':'http://a.test/','form':{'user':'anna','p':'a b'}}")]
    [InlineData(
        "curl http://a.test -d x",
        "{'method':'POST','url':'http://a.test/','headers':{'Content-Type':"
            + "'application/x-www-form-urlencoded'},'body':'x'}")]
    [InlineData(
        "curl http://a.test --json '{\"a\":[1.50,\"${x}\"]}'",
        "{'method':'POST','url':'http://a.test/','body':{'a':[1.50,'$${x}']}}")]
    [InlineData(
        "curl http://a.test -H 'content-type: text/plain' --data-raw $'it\\'s\\u0021\\n'",
        "{'method':'POST','url':'http://a.test/','headers':{'content-type':'text/plain'},'body':"
            + "'it\\'s!\\n'}")]
    [InlineData(
        "curl -sSLu anna:x http://a.test -m 2",
        "{'url':'http://a.test/','auth':{'basic':'anna:x'},'redirects':20,'timeout':'2s'}")]
    [InlineData(
        "curl http://a.test \\\n>   -s \\\n> --json '[1,\n> 2]'",
        "{'method':'POST','url':'http://a.test/','headers':{'Content-Type':'application/json'},'body':"
            + "'[1,\\n2]'}")]
    [InlineData("$ curl -X PUT \\\n> a.test", "{'method':'PUT','url':'http://a.test/'}")]
    [InlineData("curl a.test \\\n> out.json", "{'url':'http://a.test/'}")]
    [InlineData("curl -G http://a.test/?a=1 -d b=2", "{'url':'http://a.test/?a=1&b=2'}")]
    [InlineData(
        "curl -F 'p=@x/a.png;type=image/png' -F n=b http://a.test",
        "{'method':'POST','url':'http://a.test/','multipart':[{'name':'p','file':'a.png','type':"
            + "'image/png'},{'name':'n','text':'b'}]}")]
    public void A_command_for_bash_becomes_a_step(string command, string step) => AssertStep(command, step);

    [Theory]
    [InlineData(
        "curl ^\"http://a.test/?a=1^&b=2^\" ^\r\n  -H ^\"content-type: application/json^\" ^\r\n  "
            + "--data-raw ^\"^{^\\^\"a^\\^\":^\\^\"x^\\^\\n^\\^\"^}^\"",
        "{'method':'POST','url':'http://a.test/?a=1&b=2','body':{'a':'x\\n'}}")]
    [InlineData(
        "curl \"http://a.test\" ^\r\n  -H \"A: b^c\" --json \"{\\\"a\\\":1}\"",
        "{'method':'POST','url':'http://a.test/','headers':{'A':'b^c'},'body':{'a':1}}")]
    [InlineData(
        "curl \"http://a.test/?a=%^2F\" ^\n -H \"A: ^\\^\"b^\\^\"\"",
        "{'url':'http://a.test/?a=%2F','headers':{'A':'\\\"b\\\"'}}")]
    [InlineData(
        "C:\\Users\\Anna>curl a.test -T C:\\files\\a.txt",
        "{'method':'PUT','url':'http://a.test/a.txt','bodyFile':'a.txt'}")]
    [InlineData(
        "PS C:\\> curl.exe a.test -A 'it''s' --% --json \"{\\\"a\\\":1}\"",
        "{'method':'POST','url':'http://a.test/','body':{'a':1}}")]
    [InlineData(
        "curl.exe bücher.test -d @\"\na=$([char]233)`u{41}\n\"@ -H 'Content-Type:'",
        "{'method':'POST','url':'http://xn--bcher-kva.test/','body':'a=éA'}")]
    [InlineData("curl a.test/?a=1^&b=2", "{'url':'http://a.test/?a=1&b=2'}")]
    [InlineData(
        """curl a.test -H "A: ^\^"b^\^"" -s""", "{'url':'http://a.test/','headers':{'A':'\\\"b\\\"'}}")]
    [InlineData(
        """curl a.test -H "A: ""b"" c" -s""", "{'url':'http://a.test/','headers':{'A':'\\\"b\\\" c'}}")]
    [InlineData("""curl a.test -H "A: `"b`"" -s""", "{'url':'http://a.test/','headers':{'A':'\\\"b\\\"'}}")]
    [InlineData("curl a.test ^\r\nMore? -X PUT", "{'method':'PUT','url':'http://a.test/'}")]
    [InlineData("curl.exe a.test `\n>> -X PUT", "{'method':'PUT','url':'http://a.test/'}")]
    public void A_command_for_windows_becomes_a_step(string command, string step) =>
        AssertStep(command, step);

    [Theory]
    [InlineData("--proxy socks5://p.test", "can only use an http proxy")]
    [InlineData("-u shop\\anna:x", "add --shell cmd")]
    [InlineData("-d \"a\\\\b\"", "add --shell cmd")]
    [InlineData("-d '{\\\"a\\\":1}'", "PowerShell before 7.3")]
    [InlineData("^\n -d a%%20b", "a batch file")]
    [InlineData("-0", "left out --http1.0")]
    [InlineData("--new-option", "left out --new-option")]
    [InlineData("-r 1-2 -d a", "left out --range")]
    [InlineData("-H", "left out --header, which needs a value")]
    [InlineData("-F f=@a.txt", "the job uses the file a.txt; put it into the folder of the job file")]
    [InlineData("-F f=@x/a.txt -F g=@y/a.txt", "y/a.txt; put it into the folder of the job file as 2/a.txt")]
    [InlineData("-F 'f=@a.txt;filename=b'", "the file name or the headers of the part 'f' differ")]
    [InlineData("-F 'f=a;b'", "use --form-string")]
    [InlineData("-d @a.txt", "curl removes the line breaks of a.txt")]
    [InlineData("-d @a.txt -d b", "left out the content of a.txt")]
    [InlineData("-d @-", "standard input")]
    [InlineData("-d $'\\xff'", "the body is not UTF-8; add --out")]
    [InlineData("-d a -F b=c", "curl refuses")]
    [InlineData("-d abc -H 'Content-Length: 1'", "left out Content-Length: 1")]
    [InlineData("-d a -H 'Transfer-Encoding: chunked'", "left out the header Transfer-Encoding")]
    [InlineData("-u anna", "would ask for the password")]
    [InlineData("-u a:b --digest", "left out the login with --digest")]
    [InlineData("-b jar.txt", "left out the cookies in the file jar.txt")]
    [InlineData("-L", "sends back the cookies")]
    [InlineData("--http2", "left out --http2")]
    [InlineData("-m soon", "not a number")]
    [InlineData("-k; curl b.test", "all steps share")]
    [InlineData("-H \"A: $ONE\" -d \"$(cat two)\"", "would replace $(cat two)")]
    [InlineData("^\n -H \"A: %TOKEN%\"", "would replace %TOKEN%")]
    [InlineData("`\n -H \"A: $env:TOKEN\"", "would replace $env:TOKEN")]
    [InlineData("`\n -d '{\\\"a\\\":1}'", "PowerShell 7.3")]
    [InlineData("-H \"A: %TOKEN%\"", "would replace %TOKEN%")]
    [InlineData("-H \"A: %ACCESS_TOKEN%\"", "would replace %ACCESS_TOKEN%")]
    [InlineData("\ncurl.exe a.test -H \"A: $env:TOKEN\"", "would replace $env:TOKEN")]
    [InlineData("-d 'a\n> b'", "if it is a prompt")]
    [InlineData("-d 'it''s'", "add --shell")]
    [InlineData("-d 'cut off", "never closed")]
    [InlineData("http://a.test/<id>/x", "left out <id")]
    [InlineData("-d two words", "takes 'words' for a URL")]
    [InlineData("ftp://a.test", "left out ftp://a.test, which is not an http or https URL")]
    [InlineData("http://a.test/[1-999999999999]", "more than 1000 requests")]
    [InlineData("http://a.test/?a[b]=1", "without --globoff")]
    [InlineData("\nInvoke-WebRequest -Uri x", "choose Copy as cURL")]
    [InlineData(
        "-H 'Content-Type: multipart/form-data; boundary=b' -d $'--b\\r\\nContent-Disposition: form-data; "
            + "name=\"f\"; filename=\"a.png\"\\r\\n\\r\\n\\r\\n--b--\\r\\n'",
        "the file a.png is empty")]
    public void What_the_job_cannot_keep_is_told(string options, string note) =>
        Assert.Contains(Of($"curl http://a.test {options}").Notes, told => told.Contains(note));

    [Theory]
    [InlineData("curl -sSf -o out --no-progress-meter -w '%{http_code}' http://a.test -d a=1 > log 2>&1")]
    [InlineData("curl -c jar a.test/login -d a=1\n# then\ncurl -Lb jar a.test")]
    [InlineData("curl a.test/%C3%BCber%20a?b=%E2%82%AC")]
    public void What_cannot_change_a_request_is_not_told(string text) => Assert.Empty(Of(text).Notes);

    [Theory]
    [InlineData("-x p.test", "http://p.test:1080")]
    [InlineData("-x http://p.test:3128/ -U anna:x", "http://anna:x@p.test:3128")]
    public void A_proxy_is_kept(string options, string proxy)
    {
        var job = Of($"curl a.test {options}");

        Assert.Equal(proxy, (string?)job.ToJson("x")["workflows"]![0]!["http"]!["proxy"]);
        Assert.Empty(job.Notes);
        ConvertedJobs.AssertValid(job);
    }

    [Fact]
    public void Options_for_connections_are_shared_by_all_steps()
    {
        var job = Of("curl https://a.test --http2 --cacert ca.pem -E me.pem --key me.key");

        Assert.Equal(
            """{"version":"2","tls":{"ca":"ca.pem","certificate":"me.pem","key":"me.key"}}""",
            job.ToJson("x")["workflows"]![0]!["http"]!.ToJsonString());
        ConvertedJobs.AssertValid(job);
    }

    [Fact]
    public async Task The_command_writes_notes_as_comments_and_bodies_as_files()
    {
        using var replays = new Replays(_ => ScriptedResponse.Ok);
        var (input, output) = (Path.Combine(replays.Folder, "in"), Path.Combine(replays.Folder, "a.yaml"));
        var text = "curl a.test --retry 2 -d $'\\xff'";
        await File.WriteAllTextAsync(input, text, Encoding.Unicode, TestContext.Current.CancellationToken);

        var converted = await CliCall.RunAsync("convert", input, "--shell", "bash", "--out", output);

        Assert.Equal(0, converted.Code);
        Assert.Contains("# left out --retry, which a job file does not have", File.ReadLines(output));
        Assert.Contains(File.ReadLines(output), line => line.Contains("# curl has no timeout"));
        Assert.Equal([0xFF], File.ReadAllBytes(Path.Combine(replays.Folder, "a-body-1.bin")));
        Assert.Equal(0, (await CliCall.RunAsync("validate", output)).Code);
    }

    [Fact]
    public void Whatever_a_curl_command_says_the_job_is_the_same_in_yaml()
    {
        string[] parts =
        [
            " ", " ", " ", "-d ", "-H ", "-F ", "-u ", "-X ", "--json ", "'", "\"", "\\", "\n", "a", "A: b",
            "=", "&", ";", ":", "@", "{\"a\":", "}", "[1]", "é", "😀", "\t", "$'\\ud83d'", "^", "${x}",
            "#", "- ", "|", "%", "%zz", "null", "5", "`", "$(", "<<a", "<", ">", "^\"", "@'\n",
            "--% ", "$'\\x",
            "-F a=", ";type=", ";filename=", ",", "-T ", "-E ", "-m ", "-G ", "--url-query ", "[1-3]",
            "{", "\0",
            " http://", "/..", "?", "\u0085", "\r", "--", "-", "-e ", "-r ", "-b ", "\uFFFF", "\u200D",
        ];
        var texts = Gen.Int[0, parts.Length - 1].Select(i => parts[i]).Array[0, 14].Select(string.Concat);
        texts.Select(Gen.Enum<ShellKind>()).Sample(
            (text, shell) =>
            {
                var job = Of($"curl http://a.test/ {text}", shell);
                if (job.StepCount > 0) ConvertedJobs.AssertSameInYaml(job);
            },
            iter: 2000);
    }

    // Without the headers that curl always sends.
    private static void AssertStep(string command, string step)
    {
        var job = Of(command);
        var made = ConvertedJobs.StepsOf(job).Single()!.AsObject();
        var headers = made["headers"]!.AsObject();
        Assert.True(headers.Remove("User-Agent") && headers.Remove("Accept"));
        if (headers.Count == 0) made.Remove("headers");

        Assert.Equal(
            step.Replace("\\'", "\u0001").Replace('\'', '"').Replace('\u0001', '\''),
            made.ToJsonString(YamlWriter.Readable)
                .Replace("${TARGET}", (string?)job.ToJson("job")["target"] ?? "${TARGET}"));
        ConvertedJobs.AssertValid(job);
    }

    private static ConvertedJob Of(string text, ShellKind? shell = null)
    {
        var job = ConvertedJobs.New();
        CurlCommand.Convert(ShellWords.Split(text, shell, job), job);
        return job;
    }
}
