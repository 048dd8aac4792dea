using Hyperscale.Det.Decisions.IdempotentSubmissions;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Protocol.JobCodec;
using Hyperscale.Det.Sim.Checkers;

namespace Hyperscale.Det.Tests.Sim.Checkers;

public sealed class LinearizableKeysTests
{
    private static readonly JobSpec Own = CheckerBench.Spec(1);
    private static readonly JobSpec Other = CheckerBench.Spec(2);

    private static readonly Dictionary<string, (JobSpec Spec, ClientResponse Response)> Calls = new()
    {
        ["created"] = (Own, new ClientResponse.Accepted(CheckerBench.Job)),
        ["repeated"] = (Own, new ClientResponse.Accepted(CheckerBench.Job, WasDuplicate: true)),
        ["second-job"] = (Own, new ClientResponse.Accepted(new JobId(0, 2), WasDuplicate: true)),
        ["other-payload"] = (Other, new ClientResponse.Accepted(CheckerBench.Job, WasDuplicate: true)),
        ["rejected"] = (Own, new ClientResponse.Rejected("invalid", WasDuplicate: true)),
        ["unknown"] = (Own, new ClientResponse.OutcomeUnknown("no answer")),
        ["held"] = (Other, new ClientResponse.KeyReused(null, PayloadOf(Own), PayloadOf(Other))),
        ["taken"] = (Other, new ClientResponse.KeyReused(CheckerBench.Job, PayloadOf(Own), PayloadOf(Other))),
        ["expired"] = (Own, new ClientResponse.KeyExpired(CheckerBench.Job)),
    };

    private readonly CheckerBench _bench = new(new LinearizableKeys());

    [Theory]
    [InlineData("created, repeated, taken, expired, repeated")]
    [InlineData("repeated & created")]
    [InlineData("created & held")]
    [InlineData("unknown, held, other-payload")]
    public void Answers_that_one_server_can_give_pass(string history)
    {
        Play(history);

        Assert.Null(Record.Exception(_bench.Checker.OnEnd));
    }

    [Theory]
    [InlineData("repeated, created")]
    [InlineData("created, held")]
    [InlineData("held, created")]
    [InlineData("expired, created")]
    [InlineData("created & created")]
    [InlineData("created & second-job")]
    [InlineData("created & other-payload")]
    [InlineData("created & rejected")]
    [InlineData("expired & second-job")]
    public void Answers_that_no_order_explains_break_the_rule(string history)
    {
        Play(history);

        Assert.Contains(
            "no order explains the answers for order-7", _bench.Breaks(_bench.Checker.OnEnd),
            StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("order-7", true)]
    [InlineData("client:7:0123456789abcdef", false)]
    public void Only_an_opaque_key_may_be_forgotten(string key, bool passes)
    {
        Play("rejected", key);
        _bench.Run(seconds: 120);
        Play("created", key);

        Assert.Equal(passes, Record.Exception(_bench.Checker.OnEnd) is null);
    }

    private static PayloadFingerprint PayloadOf(JobSpec spec) => PayloadFingerprint.Of(spec, JobFields.Write);

    /// <summary>A second passes at each comma. Calls between commas are at the same time.</summary>
    private void Play(string history, string text = "order-7")
    {
        Assert.True(IdempotencyKey.TryParse(text, out var key));
        var client = _bench.Host(CheckerBench.Client);
        foreach (var together in history.Split(", "))
        {
            _bench.Run();
            foreach (var (spec, response) in together.Split(" & ").Select(name => Calls[name]))
            {
                var request = new ClientRequest.SubmitJob(spec, key);
                _bench.Checker.OnAsked(client, 1, request);
                _bench.Checker.OnAnswer(client, request, response, _bench.World.Now);
            }
        }
    }
}
