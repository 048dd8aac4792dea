using System.Text;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Jobs.JobFile;
using Hyperscale.Det.Kernel.Wire;
using Hyperscale.Det.Protocol.JobCodec;
using Hyperscale.Det.Shell.Cli.TestTarget;
using Hyperscale.Det.Shell.Platform.Ports;
using Hyperscale.Det.Shell.Workloads;
using Hyperscale.Det.Tests.Shell.Cli;

namespace Hyperscale.Det.Tests.Shell.Workloads.LoadTools;

[Slow]
public sealed class ScriptValueTests : IDisposable
{
    private const string Secret = "opensesame";

    private const string K6 = """
        import http from 'k6/http';
        import { check, group, sleep } from 'k6';
        export default function () {
          console.log(__ENV.word);
          group(__ENV.word, () => http.get(`${__ENV.HYPERSCALE_URL}/${__ENV.tenant}/${__ENV.word}`));
          check(1, { [__ENV.word]: () => false });
          sleep(0.3);
          if (__ITER == 1) throw new Error(__ENV.word);
        }
        """;

    private const string Locust = """
        from os import environ as env
        from locust import HttpUser, constant, task
        class Shopper(HttpUser):
            wait_time = constant(0.3)
            @task
            def visit(self):
                print(env["word"], flush=True)
                with self.client.get(f"/{env['tenant']}/{env['word']}", catch_response=True) as response:
                    response.failure(env["word"])
                raise Exception(env["word"])
        """;

    private readonly string _folder = Directory.CreateTempSubdirectory("hyperscale-test-").FullName;

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Theory]
    [InlineData("k6", "a.js", K6)]
    [InlineData("locust", "a.py", Locust)]
    [NeedsLinux]
    public async Task A_script_gets_the_values_and_its_result_has_no_secret(
        string tool, string file, string script)
    {
        Missing.SkipWhen(ProgramSearch.Find(tool) is null, $"{tool} is not installed");
        await using var target = await TargetServer.StartAsync(TargetOptions.Default, Cancellation);
        var (job, page) = (Path.Combine(_folder, "job.json"), Path.Combine(_folder, "report.html"));
        await File.WriteAllTextAsync(Path.Combine(_folder, file), script, Cancellation);
        await File.WriteAllBytesAsync(job, Job(tool, file), Cancellation);

        var result = await CliCall.RunAsync(
            ["run", job, "--target", target.Url, "--report", page, .. CliCall.Small]);

        using var http = new HttpClient();
        var paths = await http.GetStringAsync(new Uri($"{target.Url}/stats/paths"), Cancellation);
        Assert.Contains($"/acme/{Secret}", paths, StringComparison.Ordinal);
        var told = result.Out + result.Error + await File.ReadAllTextAsync(page, Cancellation);
        Assert.Contains("/acme/***", told, StringComparison.Ordinal);
        Assert.DoesNotContain(Secret, told, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("K6_LOG_OUTPUT", "none")]
    [InlineData("K6_LOG_FORMAT", "raw", Explicit = true)]
    [NeedsLinux]
    public async Task No_variable_of_the_worker_hides_the_exceptions_of_k6(string name, string value)
    {
        Missing.SkipWhen(ProgramSearch.Find("k6") is null, "k6 is not installed");
        await using var target = await TargetServer.StartAsync(TargetOptions.Default, Cancellation);
        var job = Path.Combine(_folder, "job.json");
        await File.WriteAllTextAsync(Path.Combine(_folder, "a.js"), K6, Cancellation);
        await File.WriteAllBytesAsync(job, Job("k6", "a.js"), Cancellation);

        await using var run = CliProcess.StartWith(
            (name, value), ["run", job, "--target", target.Url, "--out", _folder, .. CliCall.Small]);

        Assert.Contains("threw an exception", (await run.EndAsync()).Out, StringComparison.Ordinal);
    }

    [Fact]
    public void Its_secrets_are_erased_and_it_gets_no_settings()
    {
        var notes = new List<JobNote>();
        var job = JobSpecReader.Read(Job("jmeter", "a.jmx"), "http://h", [], notes)!;
        var writer = new FieldWriter();
        JobFields.Write(writer, JobSecrets.Erased(job));

        Assert.Equal(["tenant", "word", "login"], ScriptValue.In(job.Workflows[0]).Select(one => one.Name));
        Assert.Contains(notes, note => note.Path == "$.variables.LD_PRELOAD");
        Assert.DoesNotContain(Secret, Encoding.Latin1.GetString(writer.ToArray()), StringComparison.Ordinal);
    }

    [Fact]
    public void The_tail_of_an_output_begins_with_no_half_of_a_secret()
    {
        var tail = new OutputTail(10, Secret);

        tail.Append(Encoding.UTF8.GetBytes($"it is {Secret} end"));

        Assert.Matches(@"^\** end$", Encoding.UTF8.GetString(tail.ToArray()));
    }

    private static byte[] Job(string tool, string script) => Encoding.UTF8.GetBytes($$"""
        { "name": "j", "retryBudget": 0,
          "variables": { "tenant": "acme", "word": { "value": "{{Secret}}", "secret": true },
            "login": "${tenant}:${word}", "LD_PRELOAD": "a.so" },
          "workflows": [{ "name": "w", "kind": "{{tool}}", "vus": 1, "duration": "2s",
            "tool": { "script": "{{script}}", "url": "${TARGET}" } }] }
        """);
}
