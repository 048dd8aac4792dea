using Hyperscale.Det.Decisions.IdempotentSubmissions;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Protocol.JobCodec;
using Hyperscale.Det.Sim.Checkers;

namespace Hyperscale.Det.Tests.Sim.Checkers;

public sealed class OneJobPerKeyTests
{
    private static readonly JobSpec Own = CheckerBench.Spec(1);
    private static readonly JobSpec Other = CheckerBench.Spec(2);

    private static readonly Dictionary<string, (JobSpec Spec, ClientResponse Response)> Calls = new()
    {
        ["created"] = (Own, Accept(CheckerBench.Job, wasDuplicate: false)),
        ["repeated"] = (Own, Accept(CheckerBench.Job, wasDuplicate: true)),
        ["second-job"] = (Own, Accept(new JobId(0, 2), wasDuplicate: true)),
        ["other-payload"] = (Other, Accept(CheckerBench.Job, wasDuplicate: true)),
        ["rejected"] = (Own, new ClientResponse.Rejected("invalid", WasDuplicate: true)),
        ["unknown"] = (Own, new ClientResponse.OutcomeUnknown("no answer")),
        ["held"] = (Other, new ClientResponse.KeyReused(null, PayloadOf(Own), PayloadOf(Other))),
        ["taken"] = (Other, new ClientResponse.KeyReused(CheckerBench.Job, PayloadOf(Own), PayloadOf(Other))),
        ["expired"] = (Own, new ClientResponse.KeyExpired(CheckerBench.Job)),
        ["another-expired"] = (Own, new ClientResponse.KeyExpired(new JobId(0, 2))),
    };

    private readonly CheckerBench _bench = new(new OneJobPerKey());

    [Theory]
    [InlineData("created, repeated, taken, repeated")]
    [InlineData("repeated & created")]
    [InlineData("created & held")]
    [InlineData("unknown, held, other-payload")]
    public void Answers_that_one_server_can_give_pass(string history) =>
        Assert.Null(Record.Exception(() => Play(history)));

    [Theory]
    [InlineData("repeated, created", "for the first time again")]
    [InlineData("created, held", "is answered KeyReused")]
    [InlineData("held", "which nobody has sent")]
    [InlineData("created, expired", "expired before its time")]
    [InlineData("created, another-expired", "expired with job")]
    [InlineData("created & created", "for the first time twice")]
    [InlineData("created & second-job", "was before")]
    [InlineData("created & other-payload", "was before")]
    [InlineData("created & rejected", "is rejected")]
    public void Answers_that_no_order_explains_break_the_rule(string history, string expected) =>
        Assert.Contains(expected, _bench.Breaks(() => Play(history)), StringComparison.Ordinal);

    private static ClientResponse.Accepted Accept(JobId job, bool wasDuplicate) =>
        new(job, wasDuplicate) { IsDeduplicated = true };

    private static PayloadFingerprint PayloadOf(JobSpec spec) => PayloadFingerprint.Of(spec, JobFields.Write);

    /// <summary>A second passes at each comma. Calls between commas are at the same time.</summary>
    private void Play(string history)
    {
        Assert.True(IdempotencyKey.TryParse("order-7", out var key));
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
