using System.Runtime.InteropServices;
using Hyperscale.Det.Shell.Cli.TestTarget;
using Hyperscale.Det.Tests.Shell.Node.Http;

namespace Hyperscale.Det.Tests.Shell.Cli.Operations;

/// <summary>A cluster in one process, as people start it to try things.</summary>
[Slow]
public sealed class DevTests
{
    private static readonly string[] Small =
        ["dev", "--gates", "2", "--datacenters", "1", "--managers", "1", "--workers", "1"];

    [Theory]
    [InlineData(PosixSignal.SIGINT)]
    [InlineData(PosixSignal.SIGTERM, Explicit = true)]
    [NeedsLinux]
    public async Task It_serves_until_a_signal_and_leaves_no_data(PosixSignal signal)
    {
        var temporary = Directory.CreateTempSubdirectory("hyperscale-test-").FullName;
        try
        {
            await using var dev = CliProcess.StartWith(
                ("TMPDIR", temporary), [.. Small, "--http", "127.0.0.1:0"]);
            await dev.LineAsync("ready in");
            var gates = dev.Lines.Where(line => line.StartsWith("dev: gate at ", StringComparison.Ordinal))
                .Select(line => line["dev: gate at ".Length..]).ToList();
            Assert.Equal(2, gates.Count);
            var jobs = await CliCall.RunAsync("jobs", "--gate", gates[1]);
            Assert.Equal(
                (0, "id  state  conclusion  errors  submitted  name  reason\n", ""),
                (jobs.Code, jobs.Out, jobs.Error));
            Assert.NotEmpty(Directory.GetDirectories(temporary, "hyperscale-*"));

            dev.Signal(signal);
            Assert.Equal(0, (await dev.EndAsync()).Code);
            Assert.Empty(Directory.GetDirectories(temporary, "hyperscale-*"));
        }
        finally
        {
            Directory.Delete(temporary, recursive: true);
        }
    }

    [Fact]
    [NeedsLinux]
    public async Task A_stopped_gate_is_silent_until_its_trouble_ends()
    {
        await using var dev = CliProcess.Start([.. Small, "--http", "127.0.0.1:0"]);
        await dev.LineAsync("ready in");
        string[] gate = ["--gate", GateOf(dev)];

        Assert.Equal(0, (await CliCall.RunAsync(["trouble", "stop", "gate-1", .. gate])).Code);
        using var http = new HttpClient();
        await Assert.ThrowsAsync<HttpRequestException>(
            () => http.GetAsync(new Uri($"{GateOf(dev)}/v1/cluster"), TestContext.Current.CancellationToken));
        Assert.Equal("trouble: none\n", (await CliCall.RunAsync(["trouble", "end", .. gate])).Out);
        Assert.Equal(0, (await CliCall.RunAsync(["jobs", .. gate])).Code);
        dev.Signal(PosixSignal.SIGINT);
        await dev.EndAsync();
    }

    [Fact]
    [NeedsLinux]
    public async Task A_repeat_and_the_test_target_are_told_in_every_view()
    {
        await using var dev = CliProcess.Start([.. Small, "--http", "127.0.0.1:0"]);
        await dev.LineAsync("ready in");
        var target = dev.Lines.First(line => line.Contains("test target", StringComparison.Ordinal))
            .Split(' ', ';', ',').First(word => word.StartsWith("http://", StringComparison.Ordinal));
        string[] gate = ["--gate", GateOf(dev)];
        string[] run = ["run", target, "--rate", "2", "--duration", "1s", "--idempotency-key", "k", .. gate];

        var (first, second) = (await CliCall.RunAsync(run), await CliCall.RunAsync(run));
        var id = (await CliCall.RunAsync(["jobs", .. gate])).Out.Split('\n')[1].Split(' ')[0];

        Assert.Matches("(?s)^load: .*conclusion: .*built-in test target", first.Out);
        Assert.DoesNotContain("load: ", second.Out, StringComparison.Ordinal);
        Assert.Contains("this is the earlier job's result", second.Out, StringComparison.Ordinal);
        Assert.Contains(
            "repeat: this gate got 1 more submission", (await CliCall.RunAsync(["explain", id, .. gate])).Out,
            StringComparison.Ordinal);
        Assert.DoesNotContain(
            "repeat:", (await CliCall.RunAsync(["status", id, .. gate])).Out, StringComparison.Ordinal);
        dev.Signal(PosixSignal.SIGINT);
        await dev.EndAsync();
    }

    [Fact(Explicit = true)]
    [NeedsLinux]
    public async Task Jobs_are_still_there_when_the_data_is_kept()
    {
        var data = Directory.CreateTempSubdirectory("hyperscale-test-").FullName;
        try
        {
            string id;
            await using (var first = CliProcess.Start([.. Small, "--http", "127.0.0.1:0", "--data", data]))
            {
                await first.LineAsync("ready in");
                var file = Path.Combine(data, "job.json");
                await File.WriteAllTextAsync(
                    file, Api.JobFile, TestContext.Current.CancellationToken);
                var submitted = await CliCall.RunAsync("submit", file, "--gate", GateOf(first), "--wait");
                Assert.Equal(0, submitted.Code);
                id = submitted.Out.Split(' ')[0];
                first.Signal(PosixSignal.SIGINT);
                Assert.Equal(0, (await first.EndAsync()).Code);
            }

            await using var second = CliProcess.Start([.. Small, "--http", "127.0.0.1:0", "--data", data]);
            await second.LineAsync("ready in");
            var status = await CliCall.RunAsync("status", id, "--gate", GateOf(second));
            Assert.Contains($"job {id} 'checkout' completed", status.Out, StringComparison.Ordinal);
        }
        finally
        {
            Directory.Delete(data, recursive: true);
        }
    }

    [Fact(Explicit = true)]
    public async Task An_address_in_use_is_named()
    {
        await using var target = await TargetServer.StartAsync(
            TargetOptions.Default, TestContext.Current.CancellationToken);
        var result = await CliProcess.RunAsync([.. Small, "--http", new Uri(target.Url).Authority]);

        Assert.Equal((2, ""), (result.Code, result.Out));
        Assert.Contains(
            $"hyperscale: the HTTP API cannot listen on {new Uri(target.Url).Authority}: it is in use",
            result.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_node_refuses_the_configuration_of_another_role()
    {
        var file = Path.Combine(Examples.Directory, "cluster", "worker-1.json");
        var result = await CliProcess.RunAsync("gate", "--config", file);

        Assert.Equal(
            (2, $"hyperscale: {file}: $.role: is 'worker', not 'gate'; "
                + "use 'hyperscale worker' for this file\n"),
            (result.Code, result.Error));
    }

    private static string GateOf(CliProcess dev) => dev.Lines
        .First(line => line.StartsWith("dev: gate at ", StringComparison.Ordinal))["dev: gate at ".Length..];
}
