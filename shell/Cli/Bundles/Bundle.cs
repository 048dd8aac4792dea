using System.Text.Json;
using System.Text.Json.Nodes;
using Hyperscale.Det.Shell.Io.Config;
using Hyperscale.Det.Shell.Node.Access;

namespace Hyperscale.Det.Shell.Cli.Bundles;

/// <summary>The folder with all that one host needs. Only node files are <c>*.json</c> at its top.</summary>
internal static class Bundle
{
    /// <summary>Lists the node files. Copying a bundle over an older one leaves the files of removed
    /// nodes.</summary>
    public const string Nodes = "nodes.txt";

    public const string Authority = "tls/ca.crt";
    public const string WorkerAuthority = "join/workers.crt";
    public const string WorkerAuthorityKey = "join/workers.key";
    public const string JoinTokens = "join/tokens.json";
    public const string Tokens = "access/tokens.json";

    private static readonly JsonSerializerOptions Indented = new() { WriteIndented = true, NewLine = "\n" };

    public static string CertificateOf(string node) => $"tls/nodes/{node}.crt";

    public static string KeyOf(string node) => $"tls/nodes/{node}.key";

    /// <exception cref="ConfigException">The folder is not a bundle.</exception>
    public static IReadOnlyList<string> NodeFilesIn(string folder)
    {
        try
        {
            var lines = File.ReadAllLines(Path.Combine(folder, Nodes)).Where(line => line.Length > 0);
            List<string> files = [.. lines.Select(line => Path.Combine(folder, line))];
            return files.Count > 0 ? files : throw new IOException($"{Nodes} is empty.");
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new ConfigException(
                $"{folder} is not the bundle of a host: {e.Message} 'hyperscale setup' makes one for each "
                + "host in bundles/hosts");
        }
    }

    public static string TokensText(IEnumerable<(string Name, JsonObject Fields, string Text)> tokens)
    {
        var list = new List<JsonNode>();
        foreach (var (name, fields, text) in tokens)
        {
            var token = fields.DeepClone();
            (token["name"], token["sha256"]) = (name, AccessToken.HashOf(text));
            list.Add(token);
        }

        return new JsonObject { ["tokens"] = new JsonArray([.. list]) }.ToJsonString(Indented);
    }
}
