using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes.ClusterReports;
using Hyperscale.Det.Protocol;

namespace Hyperscale.Det.Tests.Core.Nodes.ClusterReports;

public sealed class CertificateTests
{
    private static readonly NewAuthorities Next = new("new", "joined", ["gate-1", "a/manager-1"]);

    [Theory]
    [InlineData(14, 30, null, null)]
    [InlineData(13.9, 30, null, CertificateJson.Ends)]
    [InlineData(-1, 20, null, CertificateJson.Ends)]
    [InlineData(20, 29.9, null, CertificateJson.AuthorityEnds)]
    [InlineData(2, 2, null, CertificateJson.AuthorityEnds)]
    [InlineData(365, 2_900_000, null, null)]
    [InlineData(0.7, 365, -0.3, null)]
    [InlineData(0.3, 365, -0.7, CertificateJson.NotRenewed)]
    [InlineData(0.7, 20, -0.3, CertificateJson.AuthorityEnds)]
    public void The_problem_names_what_must_be_replaced_first(
        double days, double authorityDays, double? renewed, string? problem) => Assert.Equal(
        problem,
        CertificateJson.ProblemOf(
            Held(days, authorityDays) with { Renewed = renewed is { } then ? In(then) : null }));

    [Fact]
    public void One_sentence_has_all_nodes_and_the_first_end_also_beside_another_problem()
    {
        var nodes = With(Held(5, 365));
        nodes[2] = ClusterSamples.Lost(nodes[2] with { Certificate = Held(1, 365) });

        Assert.Equal(
            [
                "a/worker-1 is silent",
                "3 nodes need new certificates (a/worker-1, gate-1, a/manager-1): "
                + "valid until 1970-01-12 00:00 UTC",
            ],
            ClusterSamples.Of(nodes).Problems);
    }

    [Fact]
    public void A_manager_must_also_trust_the_new_authority_for_workers() => Assert.Equal(
        ["a/manager-1 does not trust the new CA yet"],
        Next.NotTrustedBy(ClusterSamples.Of(With(Held(99, 99) with { Trusts = ["old", "new"] }))));

    [Theory]
    [InlineData(NodeState.Up, "a/worker-1 still has a certificate of the old CA")]
    [InlineData(NodeState.Silent, "a/worker-1 does not answer")]
    public void One_joined_worker_keeps_the_old_authority_in_use(NodeState state, string reason)
    {
        var nodes = With(Held(99, 99) with { Authority = "new" });
        nodes[2] = nodes[2] with { State = state, Certificate = Held(99, 99) };

        Assert.Equal([reason], Next.NotUsedBy(ClusterSamples.Of(nodes)));
    }

    [Fact]
    public void A_node_that_the_gate_does_not_list_is_not_taken_for_ready()
    {
        var cluster = ClusterSamples.Of(With(Held(99, 99) with { Authority = "new" }));

        Assert.Empty(Next.NotUsedBy(cluster));
        Assert.Equal(
            ["a/manager-1 does not run", "the gate does not know all workers of a"],
            Next.NotUsedBy(cluster with { Nodes = [cluster.Nodes![0]] }));
    }

    [Fact]
    public void A_joined_worker_may_have_a_certificate_of_the_new_authority_for_workers()
    {
        var nodes = With(Held(99, 99) with { Authority = "new" });
        nodes[2] = nodes[2] with { Certificate = Held(99, 99) with { Authority = "joined" } };

        Assert.Empty(Next.NotUsedBy(ClusterSamples.Of(nodes)));
    }

    [Fact]
    public void A_node_whose_certificate_ends_soon_is_a_problem() =>
        Assert.All(ClusterSamples.Of(With(Held(5, 365))).Nodes!, node => Assert.True(node.IsProblem));

    private static List<NodeReport> With(CertificateReport held) =>
        ClusterSamples.Nodes(["a"], workers: 1).ConvertAll(node => node with { Certificate = held });

    private static CertificateReport Held(double days, double authorityDays) =>
        new(In(0), In(days), In(authorityDays), "old");

    private static WallTime In(double days) => new((long)((10 + days) * 86_400_000));
}
