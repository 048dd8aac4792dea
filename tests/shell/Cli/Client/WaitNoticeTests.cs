using System.Collections.Concurrent;
using System.Text;
using Hyperscale.Det.Decisions.IdempotentSubmissions;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Results;
using Hyperscale.Det.Shell.Cli.Client;
using Hyperscale.Det.Tests.Shell.Node.Http;
using Hyperscale.Det.Tests.Shell.Node.Json;

namespace Hyperscale.Det.Tests.Shell.Cli.Client;

/// <summary>A command says why it waits for a gate.</summary>
public sealed class WaitNoticeTests
{
    private readonly ConcurrentQueue<string> _told = new();

    [Fact]
    public async Task A_submission_that_waits_says_what_each_gate_did()
    {
        await using var busy = await Api.StartAsync();
        await using var hanging = await Api.StartAsync();
        var answer = new TaskCompletionSource<ClientResponse>();
        busy.Gate.Answers(new ClientResponse.Unavailable("it is full", Duration.FromSeconds(1)));
        hanging.Gate.Answer = (_, _) => answer.Task;
        using var gates = ClientOf(busy, hanging);

        var submitting = gates.SubmitAsync(
            Encoding.UTF8.GetBytes(Api.JobFile), null, IdempotencyKey.Of("client", 1, 2), new(null, []),
            Api.Cancellation);
        await ToldAsync($"{GateClient.Name(hanging.Url)} has not answered");
        answer.SetResult(new ClientResponse.Accepted(JobSamples.Id));

        Assert.Equal(JobSamples.Id, (await submitting).Id);
        Assert.Matches(@"^still waiting for a gate after \d+ s: .*it is full.*; http", _told.Last());
    }

    [Fact]
    public async Task A_follower_says_when_its_gate_goes_silent_and_when_it_is_back()
    {
        await using var api = await Api.StartAsync(Api.Options with { KeepAlive = TimeSpan.FromHours(1) });
        var job = new WatchedJob(JobSamples.Status(JobState.Running, 1));
        api.Gate.Answer = job.AnswerAsync;
        using var gates = ClientOf(api);

        var following = gates.FollowAsync(JobSamples.Id, Api.Cancellation).ToListAsync(Api.Cancellation);
        await ToldAsync($"{GateClient.Name(api.Url)} has gone silent");
        _told.Clear();
        job.Become(JobSamples.Status(JobState.Completed, 2));

        Assert.Equal(2, (await following).Count);
        Assert.Contains($"{GateClient.Name(api.Url)} answers now", _told);
    }

    private GateClient ClientOf(params Api[] gates) =>
        new([.. gates.Select(api => api.Url)], TimeProvider.System)
        {
            OnWait = _told.Enqueue,
            Patience = TimeSpan.FromMilliseconds(50),
        };

    private Task ToldAsync(string end) =>
        WaitFor.TrueAsync(() => _told.Any(line => line.EndsWith(end, StringComparison.Ordinal)));
}
