using Hyperscale.Det.Kernel;
using Hyperscale.Det.Shell.Io.Config;
using Hyperscale.Det.Shell.Io.Transport;

namespace Hyperscale.Det.Tests.Shell.Io.Transport;

public sealed class AddressWatchTests : IDisposable
{
    private readonly string _file = Path.GetTempFileName();
    private readonly LogLines _log = new();
    private readonly AddressWatch _watch;
    private readonly IReadOnlyDictionary<NodeId, PeerAddress> _addresses;

    public AddressWatchTests()
    {
        Write("test", "manager-1", "old.example:7201");
        _watch = new AddressWatch(_file, NodeSettingsReader.Read(_file), _log);
        _addresses = _watch.Settings.Addresses;
    }

    public void Dispose()
    {
        _watch.Dispose();
        File.Delete(_file);
    }

    [Fact]
    public async Task A_changed_address_counts_while_the_node_runs()
    {
        Write("test", "manager-1", "new.example:7202");

        _watch.Look();

        await _log.NextAsync("the address of manager-1 is now new.example:7202");
        Assert.Equal(new PeerAddress("new.example", 7202), _addresses[TestPeer.Manager]);
    }

    [Theory]
    [InlineData("test", "no-port", "'no-port' is not an address")]
    [InlineData("other", "new.example:7201", "is now for cluster 'other'")]
    public async Task A_file_that_cannot_be_used_changes_nothing(string cluster, string address, string why)
    {
        Write(cluster, "manager-1", address);

        _watch.Look();

        Assert.Contains(why, await _log.NextAsync("keeps the addresses"), StringComparison.Ordinal);
        Assert.Equal("old.example", _addresses[TestPeer.Manager].Host);
    }

    [Fact]
    public void Other_members_count_only_from_the_next_start()
    {
        Write("test", "manager-2", "new.example:7201");

        _watch.Look();

        Assert.Equal([TestPeer.GateOne, TestPeer.Manager], _addresses.Keys.Order());
    }

    private void Write(string cluster, string manager, string address) => File.WriteAllText(_file, $$"""
        { "clusterId": "{{cluster}}", "nodeId": "worker-1", "role": "worker", "datacenter": "dc-a",
          "cores": 1,
          "topology": {
            "gates": [{ "id": "gate-1", "address": "gate.example:7101" }],
            "datacenters": [
              { "name": "dc-a", "managers": [{ "id": "{{manager}}", "address": "{{address}}" }] }] } }
        """);
}
