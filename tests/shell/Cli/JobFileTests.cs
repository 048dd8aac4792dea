using System.Text;
using System.Text.Json;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Results.Reports.Json;
using Hyperscale.Det.Shell.Node.Json;
using Hyperscale.Det.Tests.Shell.Node.Http;
using Hyperscale.Det.Tests.Shell.Node.Json;

namespace Hyperscale.Det.Tests.Shell.Cli;

/// <summary>What the commands make of a job file as people save it.</summary>
public sealed class JobFileTests : IDisposable
{
    private const string Job = """
        // The load of a quiet night; ${TARGET} is not used.
        { "name": "night", "datacenters": { "count": 3 }, "workflows": [
          { "name": "pay", "kind": "HTTP", "duration": "2 s", "rate": 0.5,
            "http": { "method": "get", "url": "http://127.0.0.1:9/", }, }, ], }
        """;

    private readonly string _file = Path.Combine(Path.GetTempPath(), Path.GetRandomFileName());

    public void Dispose() => File.Delete(_file);

    [Fact]
    public async Task Validate_reads_it_and_says_what_the_target_gets_in_all()
    {
        Save(Job);

        Assert.Equal(
            new CliResult(
                0,
                $"{_file}: ok: 'night', 1 workflow in 3 datacenters, 2s\n"
                + "load: 1.5 requests/s on the target in all (0.5 in each of 3 datacenters)\n",
                ""),
            await CliCall.RunAsync("validate", _file));
    }

    [Theory]
    [InlineData("--scale", "10%", "load: 0.6 requests/s")]
    [InlineData("--var", "all=30", "load: 10 requests/s")]
    [InlineData("--scale", "0.1", "--scale is \"0.1\"; use a percentage")]
    [InlineData("--var", "all=1", "which gives \"0.3333333333333333333333333333\" (see round())")]
    [InlineData("--var", "all=3", "is extracted too, but numbers and durations always use the value")]
    public async Task An_option_changes_the_load(string option, string value, string told)
    {
        Save("""
            { "name": "j", "variables": { "all": 18 }, "workflows": [
              { "name": "w", "kind": "http", "duration": "2s", "rate": "${all / 3}",
                "steps": [{ "url": "http://127.0.0.1:9/", "extract": { "all": "$.all" } }] }] }
            """);

        var result = await CliCall.RunAsync("validate", _file, option, value);

        Assert.Contains(told, result.Out + result.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Validate_has_the_load_in_its_json()
    {
        Save(Job);
        var result = await CliCall.RunAsync("validate", _file, "--json");
        var load = JsonSerializer.Deserialize(result.Out, ApiJson.Compact.ValidationJson)!.Load;

        Assert.Equal(
            new LoadJson(1.5m, 0, "1.5 requests/s on the target in all (0.5 in each of 3 datacenters)")
            {
                Shape = "steady",
            },
            load);
    }

    [Fact]
    public async Task A_fault_is_told_with_its_line()
    {
        Save(Job.Replace("0.5", "0"));
        var result = await CliCall.RunAsync("validate", _file);

        Assert.Equal(
            (2, $"hyperscale: {_file}: $.workflows[0].rate: is 0; use a number from 0.001 to 10000000 with "
                + "at most three decimals (line 3)\n"),
            (result.Code, result.Error));
    }

    [Fact]
    public async Task Submit_sends_it_as_plain_json_and_prints_the_id_alone()
    {
        Save(Job);
        await using var api = await Api.StartAsync();
        api.Gate.Answers(new ClientResponse.Accepted(JobSamples.Id));
        var result = await CliCall.RunAsync(
            "submit", _file, "--gate", $"{api.Url}", "--idempotency-key", "k");

        Assert.Equal(
            new CliResult(
                0, $"{JobSamples.Id}\n",
                "hyperscale: load: 1.5 requests/s on the target in all (0.5 in each of 3 datacenters)\n"
                + $"hyperscale: page: {api.Url.GetLeftPart(UriPartial.Authority)}/#/jobs/{JobSamples.Id}\n"),
            result);
        var sent = Assert.IsType<ClientRequest.SubmitJob>(Assert.Single(api.Gate.Asked)).Spec;
        Assert.Equal("GET", sent.Workflows[0].Http!.Method);
    }

    [Fact]
    public async Task A_file_that_the_job_describes_is_not_looked_for()
    {
        Save($$"""
            { "name": "files", "workflows": [
              { "name": "run", "kind": "exec", "duration": "1s", "exec": { "command": ["./run.sh"] } } ],
              "files": [{ "name": "run.sh", "bytes": 1, "sha256": "{{new string('a', 64)}}" }] }
            """);

        Assert.Equal(0, (await CliCall.RunAsync("validate", _file)).Code);
    }

    [Fact]
    public async Task A_file_that_is_missing_is_told_where_the_job_names_it()
    {
        Save("""
            { "name": "files", "workflows": [
              { "name": "run", "kind": "exec", "duration": "1s", "exec": { "command": ["./run.sh"] } } ],
              "files": ["no-such-file.sh"] }
            """);
        var result = await CliCall.RunAsync("validate", _file);

        var missing = Path.Combine(Path.GetTempPath(), "no-such-file.sh");
        Assert.Equal(
            (2, $"hyperscale: {_file}: $.files[0]: names {missing}, which does not exist; "
                + "files are looked for beside the file that names them (line 3)\n"),
            (result.Code, result.Error));
    }

    [Theory]
    [InlineData("user;pass\nanna;1\n", 2,
        "cannot be used: DATA has no column 'name'; its columns are user, pass")]
    [InlineData("name\n", 2, "cannot be used: DATA has no rows")]
    [InlineData("PK\u0003\u0004", 2, "cannot be used: DATA is a workbook or an archive; save it as CSV")]
    [InlineData("Name\nanna\n", 0,
        "has 1 row, and workflow 'a' needs about 80 if responses take 50ms; without a row, nothing is sent. "
        + "'hyperscale preview' shows more")]
    public async Task A_data_file_that_does_not_fit_the_job_is_told(string rows, int code, string message)
    {
        var data = $"{Path.GetFileName(_file)}.csv";
        var path = Path.Combine(Path.GetTempPath(), data);
        Save($$"""
            { "name": "rows", "datacenters": { "count": 2 },
              "data": { "accounts": { "file": "{{data}}", "pick": "unique" } },
              "workflows": [{ "name": "a", "kind": "http", "duration": 1, "vus": 2,
                "steps": [{ "url": "http://127.0.0.1:9/${accounts.name}" }] }] }
            """);
        await File.WriteAllTextAsync(path, rows, TestContext.Current.CancellationToken);
        try
        {
            var result = await CliCall.RunAsync("validate", _file);

            Assert.Equal(
                (code, $"hyperscale: {_file}: $.data.accounts: {message.Replace("DATA", data)} (line 2)\n"),
                (result.Code, result.Error));
        }
        finally
        {
            File.Delete(path);
        }
    }

    [Fact]
    [NeedsLinux]
    public async Task A_file_with_other_letter_case_is_named()
    {
        var name = Path.GetFileName(_file);
        Save($$"""
            { "name": "files", "workflows": [
              { "name": "run", "kind": "exec", "duration": "1s", "exec": { "command": ["true"] } } ],
              "files": ["{{name.ToUpperInvariant()}}"] }
            """);

        Assert.EndsWith(
            $"which does not exist; there is {name}, and letter case counts (line 3)\n",
            (await CliCall.RunAsync("validate", _file)).Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_folder_or_no_file_is_told()
    {
        var folder = Path.GetTempPath();

        Assert.Equal(
            $"hyperscale: {folder}: is a folder; name the job file in it\n",
            (await CliCall.RunAsync("validate", folder)).Error);
        Assert.Equal(
            $"hyperscale: {_file}: does not exist; 'hyperscale new' writes a first job file\n",
            (await CliCall.RunAsync("validate", _file)).Error);
    }

    private void Save(string text) => File.WriteAllText(_file, text, Encoding.Unicode);
}
