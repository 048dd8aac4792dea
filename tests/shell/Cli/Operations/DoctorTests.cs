using System.Text.Json;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Tests.Shell.Io.Transport;

namespace Hyperscale.Det.Tests.Shell.Cli.Operations;

public sealed class DoctorTests : IDisposable
{
    private readonly string _file = Path.GetTempFileName();

    public void Dispose() => File.Delete(_file);

    [Fact]
    [NeedsNative]
    public async Task The_enforcer_that_a_worker_would_use_is_the_best_that_can_be_used()
    {
        var ended = await CliCall.RunAsync("doctor", "--json");

        Assert.Equal(0, ended.Code);
        using var findings = JsonDocument.Parse(ended.Out);
        var enforcers = findings.RootElement.GetProperty("enforcers").EnumerateArray().ToList();
        Assert.Equal(["cgroup-v2", "cgroup-v1", "proc"], enforcers.Select(NameOf));
        var best = enforcers.First(enforcer =>
            !enforcer.TryGetProperty("fault", out var fault) || fault.ValueKind == JsonValueKind.Null);
        Assert.Equal(NameOf(best), findings.RootElement.GetProperty("enforcer").GetString());
        Assert.True(findings.RootElement.GetProperty("guardsEnabled").GetBoolean());
    }

    [Fact]
    [NeedsLinux]
    public async Task It_looks_at_the_disk_the_ports_the_peers_and_the_clock_of_a_gate()
    {
        await using var other = TestPeer.Listening(TestPeer.GateTwo, NodeRole.Gate);
        await using var misplaced = TestPeer.Listening(TestPeer.GateTwo, NodeRole.Gate);
        var (own, http) = (FreeAddress(), FreeAddress());
        await File.WriteAllTextAsync(
            _file,
            $$"""
            {
              "clusterId": "test", "nodeId": "gate-1", "role": "gate", "dataDirectory": "no-data-yet",
              "listen": "{{own}}", "httpListen": "{{http}}",
              "topology": {
                "gates": [
                  { "id": "gate-1", "address": "{{own}}" },
                  { "id": "gate-2", "address": "{{other.Address}}" } ],
                "datacenters": [{ "name": "dc-a", "managers": [
                  { "id": "manager-1", "address": "{{misplaced.Address}}" },
                  { "id": "manager-2", "address": "{{FreeAddress()}}" }] }]
              }
            }
            """,
            TestContext.Current.CancellationToken);

        var ended = await CliCall.RunAsync(
            "doctor", "--json", "--config", _file, "--gate", $"http://{http}");

        // manager-2 is not reached, which fails nothing: it may not have started yet.
        Assert.Equal(6, ended.Code);
        Assert.Collection(
            ended.Error.TrimEnd().Split('\n'),
            line => Assert.Matches("^hyperscale: the peer check failed: manager-1 ", line),
            line => Assert.Matches("^hyperscale: the clock check failed: .* does not answer; check ", line));
        using var findings = JsonDocument.Parse(ended.Out);
        var checks = findings.RootElement.GetProperty("checks").EnumerateArray().ToList();
        Assert.Equal(
            [
                "disk", "fsync", "open files", "outgoing ports", "address", "address", "peer", "peer", "peer",
                "clock",
            ],
            checks.Select(NameOf));
        Assert.Collection(
            checks[^4..^1].Select(check => check.GetProperty("finding").GetString()),
            found => Assert.Matches("^gate-2 at .* answers, with protocol", found),
            found => Assert.Matches("^manager-1 at .* fails: gate 'gate-2' answered at the address", found),
            found => Assert.Matches("^manager-2 at .* is not reached: connection refused$", found));
        Assert.Equal(
            "check the URL, and that the gate runs", checks[^1].GetProperty("advice").GetString());
    }

    [Fact]
    public async Task The_guards_settings_are_those_that_a_worker_of_that_configuration_has()
    {
        await File.WriteAllTextAsync(
            _file,
            $$"""
            {
              "clusterId": "c", "nodeId": "worker-1", "role": "worker", "datacenter": "dc-a", "cores": 1,
              "settings": { "RESOURCE_GUARD_GRACE_PERIOD_SECONDS": 9 },
              "topology": {
                "gates": [{ "id": "gate-1", "address": "{{FreeAddress()}}" }],
                "datacenters": [
                  { "name": "dc-a", "managers": [{ "id": "m-1", "address": "{{FreeAddress()}}" }] }
                ]
              }
            }
            """,
            TestContext.Current.CancellationToken);

        var ended = await CliCall.RunAsync("doctor", "--config", _file);

        Assert.Equal((0, ""), (ended.Code, ended.Error));
        Assert.Contains("kill at 1 after 9s", ended.Out, StringComparison.Ordinal);
        // A worker connects only to its managers.
        Assert.DoesNotContain("gate-1", ended.Out, StringComparison.Ordinal);
    }

    private static string FreeAddress() => $"127.0.0.1:{FreePorts.Take()}";

    private static string? NameOf(JsonElement enforcer) => enforcer.GetProperty("name").GetString();
}
