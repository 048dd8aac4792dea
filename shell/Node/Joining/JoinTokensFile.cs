using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;
using Hyperscale.Det.Foundations.Files;
using Hyperscale.Det.Jobs.JobFile.Json;
using Hyperscale.Det.Shell.Io.Config;
using Hyperscale.Det.Shell.Io.Security;
using Hyperscale.Det.Shell.Node.Access;

namespace Hyperscale.Det.Shell.Node.Joining;

/// <summary>What a gate knows of a join token.</summary>
/// <param name="Sha256">Of the secret.</param>
/// <param name="Expires">No new worker joins after this time. Those that have joined go on.</param>
internal sealed record JoinToken(string Name, string Datacenter, string Sha256, DateTimeOffset Expires)
{
    public static readonly TimeSpan ValidForMax = TimeSpan.FromDays(3650);
}

/// <summary>Reads and writes the file with the join tokens that a gate accepts.</summary>
internal static class JoinTokensFile
{
    private const string TimeFormat = "yyyy-MM-dd'T'HH:mm:ss'Z'";
    private const string TimeGrammar = "a time in UTC such as 2030-01-31T12:00:00Z";

    private static readonly JsonSerializerOptions Indented = new() { WriteIndented = true, NewLine = "\n" };

    /// <summary>The tokens; none if the file does not exist.</summary>
    /// <exception cref="ConfigException">Names every fault of the file.</exception>
    public static IReadOnlyList<JoinToken> Read(string file)
    {
        if (!File.Exists(file)) return [];
        using var document = JsonText.Parse(TokensFile.ReadBytes(file), out var fault, allowDuplicates: false)
            ?? throw new ConfigException($"{file} {fault}");
        var faults = new List<string>();
        var tokens = new List<JoinToken>();
        if (StrictObject.Open(document.RootElement, "$", faults) is { } root)
        {
            foreach (var (name, path, item) in root.Named("joinTokens", isRequired: true, "tokens by name"))
                if (StrictObject.Open(item, path, faults) is { } fields) tokens.Add(Token(name, fields));
            root.Done();
        }

        return faults.Count == 0
            ? tokens
            : throw new ConfigException(string.Join('\n', faults.Select(found => $"{file}: {found}")));
    }

    public static void Write(string file, IEnumerable<JoinToken> tokens) =>
        SecretFile.Write(file, TextOf(tokens), isSecret: false, mayReplace: true);

    public static string TextOf(IEnumerable<JoinToken> tokens)
    {
        var named = new JsonObject();
        foreach (var token in tokens)
            named[token.Name] = new JsonObject
            {
                ["datacenter"] = token.Datacenter,
                ["sha256"] = token.Sha256,
                ["expires"] = token.Expires.UtcDateTime.ToString(TimeFormat, CultureInfo.InvariantCulture),
            };
        return new JsonObject { ["joinTokens"] = named }.ToJsonString(Indented);
    }

    private static JoinToken Token(string name, StrictObject fields)
    {
        var datacenter = fields.Text("datacenter", isRequired: true, "a datacenter's name");
        var hash = fields.Text("sha256", isRequired: true, "the SHA-256 of the token's secret");
        if (hash.Length > 0 && !FileId.IsSha256(hash))
            fields.Fault("sha256", "is not a SHA-256 of 64 hexadecimal digits in lower case");
        var text = fields.Text("expires", isRequired: true, TimeGrammar);
        var isTime = DateTimeOffset.TryParseExact(
            text, TimeFormat, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var expires);
        if (text.Length > 0 && !isTime) fields.Fault("expires", $"is not {TimeGrammar}");
        fields.Done();
        return new JoinToken(name, datacenter, hash, expires);
    }
}
