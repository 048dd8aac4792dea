using System.Text;
using Hyperscale.Det.Shell.Io.Config;
using Hyperscale.Det.Shell.Io.Security;

namespace Hyperscale.Det.Tests.Shell.Io.Security;

/// <summary>A node does not start with an unprotected address, unless it is said to be open.</summary>
[NeedsLinux]
public sealed class ExposureTests
{
    private const string Tls =
        "\"tls\": { \"certificate\": \"a.crt\", \"key\": \"a.key\", \"authority\": \"ca.crt\" },";

    private const string Tokens = "\"tokens\": \"tokens.json\",";

    [Theory]
    [InlineData("127.0.0.1", "127.0.0.1", "localhost", "", 0)]
    [InlineData("10.0.0.1", "127.0.0.1", "127.0.0.1", "", 1)]
    [InlineData("127.0.0.1", "127.0.0.1", "10.0.1.1", "", 1)]
    [InlineData("127.0.0.1", "127.0.0.1", "manager.example", "", 1)]
    [InlineData("0.0.0.0", "127.0.0.1", "10.0.1.1", Tls, 0)]
    [InlineData("127.0.0.1", "0.0.0.0", "127.0.0.1", "", 2)]
    [InlineData("127.0.0.1", "[::]", "127.0.0.1", Tokens, 1)]
    [InlineData("127.0.0.1", "10.0.0.1", "127.0.0.1", Tls, 1)]
    [InlineData("10.0.0.1", "10.0.0.1", "10.0.1.1", Tls + Tokens, 0)]
    public void Only_protected_addresses_may_face_other_machines(
        string listen, string http, string manager, string fields, int faults)
    {
        var usual = Gate(listen, http, manager, fields);
        var open = Gate(listen, http, manager, $"\"security\": \"Open\", {fields}");

        Assert.Equal(faults, Exposure.ListFaults(usual).Count);
        Assert.Null(Record.Exception(() => Exposure.Check(open, "gate.json")));
        var refusal = Record.Exception(() => Exposure.Check(usual, "gate.json"));
        if (faults == 0) Assert.Null(refusal);
        else
            Assert.EndsWith(
                "add \"security\": \"open\" to the file, or set HYPERSCALE_SECURITY=open",
                Assert.IsType<ConfigException>(refusal).Message, StringComparison.Ordinal);
    }

    private static NodeSettings Gate(string listen, string http, string manager, string more) =>
        NodeSettingsReader.Parse(
            Encoding.UTF8.GetBytes($$"""
                { "clusterId": "demo", "nodeId": "gate-1", "role": "gate", {{more}}
                  "listen": "{{listen}}:7101", "httpListen": "{{http}}:8400", "dataDirectory": "data",
                  "topology": {
                    "gates": [{ "id": "gate-1", "address": "127.0.0.1:7101" }],
                    "datacenters": [
                      { "name": "dc-a", "managers": [{ "id": "m-1", "address": "{{manager}}:7201" }] }] } }
                """),
            "gate.json", "/", []);
}
