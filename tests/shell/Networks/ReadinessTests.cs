using System.Net;
using System.Net.Sockets;
using Hyperscale.Det.Shell.Cli.Client;
using Hyperscale.Det.Tests.Shell.Cli;

namespace Hyperscale.Det.Tests.Shell.Networks;

[Collection(NetworkCluster.Collection)]
public sealed class ReadinessTests
{
    [Fact(Explicit = true)]
    public async Task A_gate_is_not_ready_while_it_is_cut_off_from_the_other_gates()
    {
        await using var cluster = await NetworkCluster.CreateAsync(gates: 3, managers: 1, "dc-a");
        await cluster.StartAsync();
        using var balancer = ClientOf(cluster);
        await AnswersAsync("gate-1", HttpStatusCode.OK);

        await cluster.Network.CutAsync(cluster.HostsOf("gate-1"), cluster.HostsOf("gate-"));

        await AnswersAsync("gate-1", HttpStatusCode.ServiceUnavailable);
        await AnswersAsync("gate-2", HttpStatusCode.OK);
        await AnswersAsync("gate-3", HttpStatusCode.OK);

        await cluster.Network.HealAsync();

        await AnswersAsync("gate-1", HttpStatusCode.OK);

        Task AnswersAsync(string gate, HttpStatusCode status) => WaitFor.TrueAsync(async () =>
        {
            var url = new Uri($"https://{cluster[gate].Host.Address}:8400/readyz");
            using var answer = await balancer.GetAsync(url);
            return answer.StatusCode == status;
        });
    }

    /// <summary>A client on the operator's host, without a token.</summary>
    private static HttpClient ClientOf(NetworkCluster cluster) => new(new SocketsHttpHandler
    {
        UseProxy = false,
        SslOptions = GateTrust.Of(Path.Combine(cluster.Folder, "ca.crt")).Options(),
        ConnectCallback = async (context, cancellation) =>
        {
            var (socket, gate) = (cluster.Operator.OpenSocket(), context.DnsEndPoint);
            await socket.ConnectAsync(IPAddress.Parse(gate.Host), gate.Port, cancellation);
            return new NetworkStream(socket, ownsSocket: true);
        },
    });
}
