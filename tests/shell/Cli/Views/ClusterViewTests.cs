using Hyperscale.Det.Nodes.ClusterReports;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Shell.Cli.Terminal;
using Hyperscale.Det.Shell.Cli.Views;
using Hyperscale.Det.Tests.Core.Nodes.ClusterReports;

namespace Hyperscale.Det.Tests.Shell.Cli.Views;

public sealed class ClusterViewTests
{
    private readonly List<NodeReport> _small = ClusterSamples.Nodes(["dc-a", "dc-b"], workers: 1);

    [Fact]
    public void The_headline_names_a_datacenter_that_is_gone_and_problems_come_first() => Assert.Equal(
        """
        cluster test: datacenter dc-b is gone
        as gate-1 sees it: 1 gate, 0 ledger groups, 0 led, lag at most 0

        datacenter  state  version  workers  cores  cpu  memory    contact  note
        dc-b        gone   1.2.3          -      -    -       -  1m15s ago
        dc-a        up     1.2.3          1    1/4    -       -     2s ago

        node            role     datacenter  state    version  cores  cpu  memory    contact  note
        dc-b/manager-1  manager  dc-b        silent   1.2.3        -    -       -  1m15s ago
        gate-1          gate     -           up       1.2.3        -  12%     40%     2s ago
        dc-a/manager-1  manager  dc-a        up       1.2.3        -  12%     40%     2s ago  leads
        dc-a/worker-1   worker   dc-a        up       1.2.3      1/4  12%     40%     2s ago
        dc-b/worker-1   worker   dc-b        unknown  1.2.3      -/4    -       -  1m15s ago

        """,
        Draw(ClusterSamples.Of(ClusterSamples.Without("dc-b", _small))));

    [Fact]
    public void A_thousand_workers_fit_on_a_screen()
    {
        var nodes = ClusterSamples.Nodes(Enumerable.Range(0, 10).Select(i => $"dc-{i}"), workers: 100);
        for (var i = 1; i <= 5; i++) nodes[^i] = ClusterSamples.Lost(nodes[^i]);
        var cluster = ClusterSamples.Of(ClusterSamples.Without("dc-3", nodes));
        var lines = Draw(cluster).TrimEnd().Split('\n');

        Assert.Equal(
            "cluster test: datacenter dc-3 is gone; "
            + "5 workers are silent (dc-9/worker-96, dc-9/worker-97, dc-9/worker-98 and 2 more)",
            lines[0]);
        Assert.Equal("more workers: 895 up, 100 unknown; --all shows them", lines[^1]);
        Assert.InRange(lines.Length, 30, 40);
        Assert.Equal(1000, Draw(cluster, hasAll: true).Split(" worker ").Length - 1);
    }

    [Fact]
    public void The_headline_says_when_all_is_well() => Assert.StartsWith(
        "cluster test: no problems\n", Draw(ClusterSamples.Of(_small)), StringComparison.Ordinal);

    [Fact]
    public void Ledger_rows_come_on_request()
    {
        var replica = new GroupJson(7, "primary", 3, "gate-1", 3, true, 20, 21, 0, 1);
        var cluster = ClusterSamples.Of(_small) with { Replicas = [new GateJson("gate-1", [replica])] };

        Assert.DoesNotContain("primary", Draw(cluster), StringComparison.Ordinal);
        Assert.Matches("7 +gate-1 +primary +3 +20 +21", Draw(cluster, hasLedger: true));
    }

    private static string Draw(ClusterJson cluster, bool hasAll = false, bool hasLedger = false)
    {
        using var output = new StringWriter();
        var context = new CliContext(output, TextWriter.Null, false, false, 120, TimeProvider.System);
        ClusterView.Draw(cluster, hasAll, hasLedger, context);
        return output.ToString();
    }
}
