using System.Text;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Jobs.JobFile;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Nodes.Ledgers.Gate;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Tests.Core.Decisions.IdempotentSubmissions;

namespace Hyperscale.Det.Tests.Core.Nodes.Gates;

/// <summary>While a cluster is upgraded node by node, its gates keep jobs from nodes that cannot store
/// them.</summary>
public sealed class GateUpgradeTests
{
    private readonly GateBench _bench = new();

    [Fact]
    public void A_job_with_a_WebSocket_waits_until_every_manager_knows_them()
    {
        Hear(minor: 0, version: 1);
        Assert.Equal(
            "east/manager-1 runs an older release, which does not know this job's webSocket; "
                + "upgrade it first",
            Assert.IsType<ClientResponse.Unavailable>(Submit(WithWebSocket())).Reason);
        Assert.IsType<ClientResponse.Accepted>(Submit(Specs.Job()));

        Hear(minor: 1, version: 2);
        Assert.IsType<ClientResponse.Accepted>(Submit(WithWebSocket()));
    }

    [Theory]
    [InlineData(""" "before": [{ "url": "http://h/" }], """, "", "")]
    [InlineData(""" "after": [{ "url": "http://h/" }], """, "", "")]
    [InlineData(""" "thresholds": ["waiting.p95Ms < 1"], """, "", "")]
    [InlineData(""" "variables": { "a": { "time": "unix" } }, """, "", """, "body": "${a}" """)]
    [InlineData(""" "variables": { "a": { "secret": true, "value": "b" } }, """, "", """, "body": "${a}" """)]
    [InlineData("", """ "iterations": 1, """, "")]
    [InlineData("", """ "setup": [{ "url": "http://h/" }], """, "")]
    [InlineData("", """ "http": { "version": "auto" }, """, "")]
    [InlineData("", """ "http": { "version": "2", "streams": 2 }, """, "")]
    [InlineData("", """ "http": { "proxy": "http://p:3128" }, """, "")]
    [InlineData("", "", """}, { "choose": [{ "weight": 1, "steps": [{ "url": "http://h/a" }] }] """)]
    [InlineData("", "", """, "stream": true """)]
    [InlineData("", "", """, "extract": { "a": "$.a[*]" } """)]
    [InlineData("", "", """, "check": { "a": { "text": "b", "not": true } } """)]
    public void A_job_with_a_field_of_sessions_waits_until_every_manager_knows_it(
        string ofJob, string ofWorkflow, string ofStep)
    {
        var job = Read($$"""
            { "name": "a", {{ofJob}} "workflows": [ { "name": "b", "kind": "http", "vus": 1, "duration": "1s",
              {{ofWorkflow}} "steps": [ { "url": "http://h/" {{ofStep}} } ] } ] }
            """);

        Hear(minor: 4, version: 1);
        Assert.StartsWith(
            "east/manager-1 runs an older release",
            Assert.IsType<ClientResponse.Unavailable>(Submit(job)).Reason, StringComparison.Ordinal);

        Hear(minor: 5, version: 2);
        Assert.IsType<ClientResponse.Accepted>(Submit(job));
    }

    [Theory]
    [InlineData(""" "maxMissingLoad": "9%", """, "", "")]
    [InlineData("", """ "firstRun": 9, """, "")]
    [InlineData("", "", """, "check": { "a": { "json": "$.a", "is": null } } """)]
    public void A_job_with_a_field_of_whole_loads_waits_until_every_manager_knows_it(
        string ofJob, string ofWorkflow, string ofStep)
    {
        var job = Read($$"""
            { "name": "a", {{ofJob}} "workflows": [ { "name": "b", "kind": "http", "vus": 1, "duration": "1s",
              {{ofWorkflow}} "steps": [ { "url": "http://h/" {{ofStep}} } ] } ] }
            """);

        Hear(minor: 5, version: 1);
        Assert.IsType<ClientResponse.Unavailable>(Submit(job));

        Hear(minor: 6, version: 2);
        Assert.IsType<ClientResponse.Accepted>(Submit(job));
    }

    [Theory]
    [InlineData(5, null)]
    [InlineData(6, 50_000)]
    public void A_job_can_be_inconclusive_only_if_every_node_agrees_on_that(int minor, int? tolerance)
    {
        Hear(minor, version: 1);

        Assert.Equal(tolerance, _bench.Status(_bench.Submit(Specs.Job())).MaxMissingLoad);
    }

    [Fact]
    public void A_group_gets_its_archive_only_when_all_its_gates_can_read_it()
    {
        var trio = new GateTrio(GateConfig.Default with { Archive = ArchiveConfig.Default }, areOlder: true);
        trio.Submit(trio.PrimaryOf(0), KeyGens.Opaque("order-1"));
        trio.Pass(Duration.FromSeconds(5));
        Assert.All(GateTrio.Gates, gate => Assert.Null(trio.LedgerOf(gate).ArchiveOf(0)));

        trio.AreOlder = false;
        trio.Pass(Duration.FromSeconds(5));
        Assert.All(GateTrio.Gates, gate => Assert.NotNull(trio.LedgerOf(gate).ArchiveOf(0)));
    }

    [Theory]
    [InlineData(12, VerdictRules.Causes)]
    [InlineData(13, VerdictRules.Proof)]
    [InlineData(14, VerdictRules.Proof)]
    [InlineData(16, VerdictRules.Counts)]
    [InlineData(17, VerdictRules.Scopes)]
    public void A_job_is_judged_by_the_newest_rules_that_every_node_knows(int minor, VerdictRules rules)
    {
        Hear(minor, version: 1);

        var job = _bench.Status(_bench.Submit(Specs.Job()));

        Assert.Equal(rules, job.Rules);
    }

    [Theory]
    [InlineData(9, false)]
    [InlineData(11, true)]
    public void An_old_manager_that_is_gone_stops_counting_after_ten_minutes(int minutes, bool isNew)
    {
        Hear(minor: 12, version: 1);
        _bench.Pass(Duration.FromMinutes(minutes));
        _bench.Receive(GateBench.West, new Message.ManagerHeartbeat(
            "west", new BootId(1), Version: 99, true, 1, 1, 4, 4, 4, 0)
        {
            Minor = ProtocolVersion.Current.Minor,
        });

        Assert.Equal(isNew, _bench.Status(_bench.Submit(Specs.Job())).Rules > VerdictRules.Causes);
    }

    private ClientResponse Submit(JobSpec spec)
    {
        _bench.Forget();
        _bench.Ask(new ClientRequest.SubmitJob(spec));
        _bench.Persist();
        return Assert.Single(_bench.Replies);
    }

    private void Hear(int minor, long version) => _bench.Receive(GateBench.East, new Message.ManagerHeartbeat(
        "east", new BootId(1), version, true, 1, 1, 4, 4, 4, 0)
    {
        Minor = minor,
    });

    private static JobSpec WithWebSocket() => Read("""
        { "name": "chat", "workflows": [ { "name": "talk", "kind": "http", "vus": 1, "duration": "1s",
          "steps": [ { "name": "join", "webSocket": { "url": "ws://chat.test/" } } ] } ] }
        """);

    private static JobSpec Read(string job)
    {
        var faults = new List<JobFault>();
        var spec = JobSpecReader.Read(Encoding.UTF8.GetBytes(job), null, faults);
        Assert.Empty(faults);
        return spec!;
    }
}
