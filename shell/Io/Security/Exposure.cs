using System.Net;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Shell.Io.Config;
using Hyperscale.Det.Shell.Io.Telemetry;

namespace Hyperscale.Det.Shell.Io.Security;

/// <summary>Finds the addresses of a node that other machines can use without a certificate or a
/// token.</summary>
internal static class Exposure
{
    private const string Mend =
        "add \"tls\" to the file ('hyperscale certs' makes the certificates), or listen on 127.0.0.1";

    /// <summary>Refuses a node whose file requires security; warns the operators of any other.</summary>
    /// <param name="file">The node's file, for the message.</param>
    /// <exception cref="ConfigException">An address is not protected, and the file requires it.</exception>
    public static void Check(NodeSettings node, string file, ILogger logger)
    {
        var faults = Of(node);
        if (node.IsSecurityRequired && faults.Count > 0)
            throw new ConfigException(string.Join('\n', faults.Select(fault => $"{file}: {fault}")));
        foreach (var fault in faults) ShellLog.Unprotected(logger, node.Id, fault);
    }

    /// <summary>One sentence for each address that is not protected: which, and how to mend it.</summary>
    public static IReadOnlyList<string> Of(NodeSettings node)
    {
        var faults = new List<string>();
        if (IsOpen(node.Listen) && node.Tls is null)
            faults.Add($"$.listen: every machine that reaches {node.Listen} can act as a node; {Mend}");
        if (!IsOpen(node.HttpListen)) return faults;
        if (node.Tls is null)
            faults.Add(
                $"$.httpListen: {node.HttpListen} speaks HTTP, which others can read and change; {Mend}");
        var harm = node.Role == NodeRole.Gate ? "run jobs" : "read metrics";
        if (!node.AsksForTokens)
            faults.Add(
                $"$.httpListen: everyone who reaches {node.HttpListen} can {harm}, because the HTTP API "
                + "does not ask who they are; add \"tokens\" to the file ('hyperscale token' makes them), or "
                + "listen on 127.0.0.1");
        return faults;
    }

    private static bool IsOpen(IPEndPoint? endpoint) =>
        endpoint is not null && !IPAddress.IsLoopback(endpoint.Address);
}
