using CsCheck;
using Hyperscale.Det.Decisions.IdempotentSubmissions;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Tests.Core.Decisions.IdempotentSubmissions;

namespace Hyperscale.Det.Tests.Core.Nodes.Gates;

/// <summary>An idempotency key belongs to the name of its token.</summary>
public sealed class OwnedKeyTests
{
    private const int LastRelease = 22;

    private static readonly Duration Second = Duration.FromSeconds(1);

    [Theory]
    [InlineData("build-42", false)]
    [InlineData("build-42", true)]
    [InlineData("ci:42:0123456789abcdef", false)]
    public void Two_teams_that_send_one_key_at_once_get_a_job_each(string key, bool areGatesOlder)
    {
        var trio = new GateTrio(groups: 4, areOlder: areGatesOlder) { OlderMinor = LastRelease };

        var red = GateTrio.Gates.Select(gate => Submit(trio, gate, key, "red")).ToList();
        var blue = GateTrio.Gates.Select(gate => Submit(trio, gate, key, "blue")).ToList();
        trio.Pass(Second * 2);

        var ofRed = Assert.Single(red.Select(id => JobOf(trio, id)).Distinct());
        var ofBlue = Assert.Single(blue.Select(id => JobOf(trio, id)).Distinct());
        Assert.NotEqual(ofRed, ofBlue);
        Assert.Equal(2, trio.LedgerOf(GateTrio.Gates[0]).All.Count());
    }

    [Fact]
    public void While_a_gate_is_older_the_ledger_has_the_key_as_that_gate_would_look_for_it()
    {
        var trio = new GateTrio(areOlder: true) { OlderMinor = LastRelease };

        Submit(trio, trio.PrimaryOf(0), "build-42", "red");
        trio.Pass(Second);

        Assert.Equal(KeyGens.Opaque("build-42"), Assert.Single(trio.LedgerOf(trio.PrimaryOf(0)).All).Key);
    }

    [Fact]
    public void After_the_upgrade_only_its_owner_finds_the_job_of_a_bare_key()
    {
        var trio = new GateTrio(areOlder: true) { OlderMinor = LastRelease };
        var first = Submit(trio, trio.PrimaryOf(0), "build-42", "red");
        trio.AreOlder = false;
        trio.Pass(Second * 5);

        var repeat = Submit(trio, trio.AnotherThan(trio.PrimaryOf(0)), "build-42", "red");
        var other = Submit(trio, trio.PrimaryOf(0), "build-42", "blue");
        trio.Pass(Second);

        Assert.Equal(JobOf(trio, first), JobOf(trio, repeat));
        Assert.NotEqual(JobOf(trio, first), JobOf(trio, other));
    }

    [Fact]
    public void An_owned_key_has_the_group_and_the_sequence_of_its_bare_key()
    {
        var topology = new Topology("test", GateTrio.Gates, [], LedgerGroups: 1024);
        var longest = new string('k', IdempotencyKey.LengthMax);

        Gen.Select(Gen.Int[0, 1_000_000], Gen.Bool).Sample((number, isStructured) =>
        {
            var bare = isStructured
                ? IdempotencyKey.Of(longest[..IdempotencyKey.ClientIdLengthMax], number, nonce: 7)
                : KeyGens.Opaque($"{number}{longest}"[..IdempotencyKey.LengthMax]);
            var owned = topology.ScopeKey(bare, new string('o', 64));

            Assert.True(IdempotencyKey.TryParse(owned.Text, out _));
            Assert.Equal(topology.GroupOfKey(bare), topology.GroupOfKey(owned));
            Assert.Equal(isStructured, owned.TryGetSequence(out _, out var sequence));
            Assert.Equal(isStructured ? number : 0, sequence);
        });
    }

    private static long Submit(GateTrio trio, NodeId gate, string key, string owner) =>
        trio.Ask(gate, new ClientRequest.SubmitJob(Specs.Job(), KeyGens.Opaque(key)) { Owner = owner });

    private static JobId JobOf(GateTrio trio, long request) =>
        Assert.IsType<ClientResponse.Accepted>(trio.ReplyTo(request)).Job;
}
