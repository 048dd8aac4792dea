using System.Net;
using System.Net.Sockets;

namespace Hyperscale.Det.Tests.Shell.Load.Generator.Connections;

public sealed class SourceAddressTests
{
    [Fact]
    [NeedsLinux]
    public async Task Connections_come_in_turn_from_the_addresses_that_the_machine_has()
    {
        using var server = new TcpListener(IPAddress.Loopback, 0);
        server.Start();
        var url = $"http://{server.LocalEndpoint}/";
        var load = Loads.RunAsync(
            Loads.Counted(url, 3, vus: 1) with
            {
                Scenario = $$"""
                    { "http": { "sourceAddresses": ["192.0.2.1", "127.0.0.2", "127.0.0.3"] },
                      "steps": [{ "url": "{{url}}" }] }
                    """,
            },
            TestContext.Current.CancellationToken);

        foreach (var source in (string[])["127.0.0.2:", "127.0.0.3:", "127.0.0.2:"])
        {
            using var client = await server.AcceptSocketAsync(TestContext.Current.CancellationToken).AsTask()
                .WaitAsync(TimeSpan.FromSeconds(60), TestContext.Current.CancellationToken);
            Assert.StartsWith(source, $"{client.RemoteEndPoint}");
        }

        Assert.EndsWith("does not have: 192.0.2.1", Assert.Single((await load).Notes).Text);
    }
}
