using System.Text;
using Hyperscale.Det.Shell.Io.Config;
using Hyperscale.Det.Shell.Io.Security;
using Hyperscale.Det.Tests.Shell.Io.Transport;

namespace Hyperscale.Det.Tests.Shell.Io.Security;

/// <summary>A node file that requires security does not start with an open address.</summary>
public sealed class ExposureTests
{
    private const string Tls =
        "\"tls\": { \"certificate\": \"a.crt\", \"key\": \"a.key\", \"authority\": \"ca.crt\" },";

    private const string Required = "\"security\": \"required\",";

    private readonly LogLines _log = new();

    [Theory]
    [InlineData("127.0.0.1", "127.0.0.1", "", false, 0)]
    [InlineData("10.0.0.1", "127.0.0.1", "", false, 1)]
    [InlineData("0.0.0.0", "127.0.0.1", Tls, false, 0)]
    [InlineData("127.0.0.1", "0.0.0.0", "", false, 2)]
    [InlineData("127.0.0.1", "10.0.0.1", "", true, 1)]
    [InlineData("127.0.0.1", "10.0.0.1", Tls, false, 1)]
    [InlineData("10.0.0.1", "10.0.0.1", Tls, true, 0)]
    public async Task Only_protected_addresses_may_be_open(
        string listen, string http, string tls, bool hasTokens, int faults)
    {
        var tokens = hasTokens ? "/etc/hyperscale/tokens.json" : null;
        var strict = Gate(listen, http, Required + tls) with { TokensFile = tokens };
        var lenient = Gate(listen, http, tls) with { TokensFile = tokens };

        Assert.Equal(faults, Exposure.Of(strict).Count);
        Exposure.Check(lenient, "gate.json", _log);
        if (faults == 0)
        {
            Exposure.Check(strict, "gate.json", _log);
            return;
        }

        await _log.NextAsync("gate-1: $.");
        var fault = Assert.Throws<ConfigException>(() => Exposure.Check(strict, "gate.json", _log));
        Assert.All(
            fault.Message.Split('\n'),
            line => Assert.StartsWith("gate.json: $.", line, StringComparison.Ordinal));
        Assert.All(
            fault.Message.Split('\n'),
            line => Assert.Contains("listen on 127.0.0.1", line, StringComparison.Ordinal));
    }

    private static NodeSettings Gate(string listen, string http, string more) => NodeSettingsReader.Parse(
        Encoding.UTF8.GetBytes($$"""
            { "clusterId": "demo", "nodeId": "gate-1", "role": "gate", {{more}}
              "listen": "{{listen}}:7101", "httpListen": "{{http}}:8400", "dataDirectory": "data",
              "topology": {
                "gates": [{ "id": "gate-1", "address": "10.0.0.1:7101" }],
                "datacenters": [
                  { "name": "dc-a", "managers": [{ "id": "m-1", "address": "10.0.1.1:7201" }] }] } }
            """),
        "gate.json", "/", []);
}
