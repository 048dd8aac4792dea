using System.Diagnostics;
using System.Runtime.InteropServices;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Results;
using Hyperscale.Det.Shell.Node.Access;
using Hyperscale.Det.Tests.Shell.Node.Access;
using Hyperscale.Det.Tests.Shell.Node.Http;
using Hyperscale.Det.Tests.Shell.Node.Json;

namespace Hyperscale.Det.Tests.Shell.Cli;

/// <summary>Exit code 0 of <c>cancel</c> means that the load has stopped.</summary>
[Slow]
public sealed class CancelTests : IDisposable
{
    private static readonly string Id = $"{JobSamples.Id}";

    private static readonly JobStatus Stopping = JobSamples.Status(JobState.Cancelling, 2) with
    {
        Slots =
        [
            new SlotStatus(0, "dc-a", SlotPhase.Running, "running", null, [])
            {
                LoadUntil = new WallTime(1_700_000_300_000),
            },
        ],
    };

    private readonly TokenSamples _tokens = new();

    public void Dispose() => _tokens.Dispose();

    [Fact]
    public async Task A_stop_that_is_not_confirmed_is_5_and_an_exception_of_the_package()
    {
        await using var api = await StartGateAsync(() => Stopping);
        using var client = new Det.Testing.HyperscaleClient(new($"{api.Url}"));

        // Both wait for 10 s, so they share a test.
        var command = CliCall.RunAsync("cancel", Id, "--gate", $"{api.Url}");
        var error = await Assert.ThrowsAsync<Det.Testing.OutcomeUnknownException>(
            () => client.CancelAsync(Id, Api.Cancellation));
        var result = await command;

        Assert.Equal(5, result.Code);
        Assert.All([result.Error, error.Message], text => Assert.Matches(
            $"job {Id} may still run: dc-a did not confirm the stop\n.*until 2023-.*\n.*stop-load", text));
    }

    [Fact]
    public async Task A_load_that_needs_five_seconds_to_stop_is_0()
    {
        var clock = new Stopwatch();
        await using var api = await StartGateAsync(() =>
        {
            clock.Start();
            return clock.Elapsed.TotalSeconds < 5 ? Stopping : JobSamples.Status(JobState.Cancelled, 3);
        });

        var result = await CliCall.RunAsync("cancel", Id, "--gate", $"{api.Url}");

        Assert.Equal((0, ""), (result.Code, result.Error));
        Assert.EndsWith("its load has stopped\n", result.Out, StringComparison.Ordinal);
        Assert.True(clock.Elapsed.TotalSeconds >= 5);
    }

    [Fact]
    public async Task A_signal_before_the_confirmation_is_130()
    {
        await using var api = await StartGateAsync(() => Stopping);
        await using var cancel = CliProcess.Start("cancel", Id, "--gate", $"{api.Url}");
        await cancel.LineAsync("cancelling");

        cancel.Signal(PosixSignal.SIGINT);
        var result = await cancel.EndAsync();

        Assert.Equal(130, result.Code);
        Assert.Contains("its load may still run", result.Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("ann", 0)]
    [InlineData("removed", 0)]
    [InlineData("anm", 2)]
    public async Task An_owner_must_be_the_name_of_a_token_or_of_a_job(string owner, int code)
    {
        _tokens.Write(TokenSamples.Named("ann", AccessRole.Submit));
        await using var api = await Api.StartAsync(Api.Options with { Tokens = _tokens.Open() });
        var old = new JobSummary(JobSamples.Id, "a", JobState.Completed, "", default) { Owner = "removed" };
        api.Gate.Answer = (request, _) =>
        {
            var filter = ((ClientRequest.ListJobs)request).Filter!;
            // A silent gate that leads nothing is named only in lists with ended jobs.
            return Task.FromResult<ClientResponse>(
                new ClientResponse.Jobs(filter.Matches(old) ? [old] : [], filter.IsOpen ? [] : ["gate-2"]));
        };

        await using var cancel = CliProcess.StartWith(
            ("HYPERSCALE_TOKEN", "ann"), "cancel", "--owner", owner, "--gate", $"{api.Url}");
        var result = await cancel.EndAsync();

        var refusal =
            "hyperscale: --owner: is 'anm', but no token and no job has this name; check the spelling\n";
        Assert.Equal((code, code == 0 ? "" : refusal), (result.Code, result.Error));
    }

    private static async Task<Api> StartGateAsync(Func<JobStatus> getStatus)
    {
        var api = await Api.StartAsync();
        api.Gate.Answer = (request, _) => Task.FromResult<ClientResponse>(request is ClientRequest.CancelJob
            ? new ClientResponse.CancelAccepted(getStatus())
            : new ClientResponse.Status(getStatus()));
        return api;
    }
}
