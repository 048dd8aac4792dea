using System.Text.Json;
using System.Text.Json.Nodes;
using Hyperscale.Det.Foundations.Files;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Jobs.JobFile.Json;
using Hyperscale.Det.Shell.Io.Config;
using Hyperscale.Det.Shell.Io.Security;

namespace Hyperscale.Det.Shell.Node.Access;

/// <summary>Reads and writes the file with the tokens that a gate accepts.</summary>
internal static class TokensFile
{
    private const int NameLengthMax = 64;

    /// <summary>What <see cref="IsName"/> accepts, for error messages.</summary>
    public const string NameGrammar =
        "a name of 1 to 64 printable ASCII characters without spaces and quotes";

    private const int JobsPerMinuteMax = 100_000;
    private const int OpenJobsMax = 1000;

    private static readonly JsonSerializerOptions Indented = new() { WriteIndented = true, NewLine = "\n" };

    /// <exception cref="ConfigException">The file cannot be used.</exception>
    public static byte[] ReadBytes(string file)
    {
        try
        {
            return File.ReadAllBytes(file);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or ArgumentException)
        {
            throw new ConfigException(File.Exists(file)
                ? $"{file} cannot be read: {e.Message}"
                : $"{file}: does not exist; 'hyperscale token NAME --file {file}' makes it");
        }
    }

    /// <param name="saved">The file's bytes, as an editor saves it.</param>
    /// <param name="file">Name for error messages.</param>
    /// <exception cref="ConfigException">Names every fault of the file.</exception>
    public static IReadOnlyList<AccessToken> Parse(ReadOnlyMemory<byte> saved, string file)
    {
        using var document = JsonText.Parse(saved, out var fault, allowDuplicates: false)
            ?? throw new ConfigException($"{file} {fault}");
        var faults = new List<string>();
        var tokens = new List<AccessToken>();
        if (StrictObject.Open(document.RootElement, "$", faults) is { } fields)
        {
            foreach (var (path, item) in fields.List("tokens", "a list of {name, role, sha256}"))
                if (Token(item, path, tokens, faults) is { } token) tokens.Add(token);
            fields.Done();
        }

        return faults.Count == 0
            ? tokens
            : throw new ConfigException(string.Join('\n', faults.Select(found => $"{file}: {found}")));
    }

    /// <summary>Replaces the file at once: a gate never reads half of it.</summary>
    public static void Write(string file, IReadOnlyList<AccessToken> tokens)
    {
        var text = new JsonObject { ["tokens"] = new JsonArray([.. tokens.Select(JsonOf)]) };
        SecretFile.Rewrite(file, text.ToJsonString(Indented) + "\n");
    }

    private static AccessToken? Token(
        JsonElement item, string path, List<AccessToken> known, List<string> faults)
    {
        if (StrictObject.Open(item, path, faults) is not { } fields) return null;
        var before = faults.Count;
        var name = fields.Text("name", isRequired: true, "the owner's name");
        if (name.Length > 0 && !IsName(name))
            fields.Fault("name", $"is not {NameGrammar}");
        if (known.Any(other => other.Name == name))
            fields.Fault("name", $"'{name}' is given twice; give every token its own name");
        var word = fields.Text("role", isRequired: true, AccessRoles.Grammar);
        var role = AccessRoles.Of(word);
        if (word.Length > 0 && role is null)
            fields.Fault("role", $"'{word}' is not a role; use {AccessRoles.Grammar}");
        var hash = fields.Text("sha256", isRequired: true, "the SHA-256 of the token");
        if (hash.Length > 0 && !FileId.IsSha256(hash))
            fields.Fault("sha256", "is not a SHA-256 of 64 hexadecimal digits in lower case");
        if (known.Any(other => other.Sha256 == hash))
            fields.Fault("sha256", "belongs to two tokens; make a token of its own for each owner");
        var token = new AccessToken(name, role ?? AccessRole.Read, hash)
        {
            JobsPerMinute = Limit(fields, "jobsPerMinute", JobsPerMinuteMax),
            OpenJobs = Limit(fields, "openJobs", OpenJobsMax),
            JobFileBytes = Limit(fields, "jobFileBytes", JobLimits.SpecBytesMax),
            CancelsOwnOnly = fields.Flag("cancelsOwnOnly"),
        };
        fields.Done();
        return faults.Count == before ? token : null;
    }

    /// <summary>A name that stays one word in a log line.</summary>
    public static bool IsName(string text) =>
        text.Length is > 0 and <= NameLengthMax && text.All(c => c is > ' ' and <= '~' and not '"');

    private static int? Limit(StrictObject fields, string name, int max) =>
        fields.Integer(name, 1, max, absent: 0) is var given and > 0 ? given : null;

    private static JsonObject JsonOf(AccessToken token)
    {
        var json = new JsonObject
        {
            ["name"] = token.Name,
            ["role"] = AccessRoles.Word(token.Role),
            ["sha256"] = token.Sha256,
        };
        if (token.JobsPerMinute is { } rate) json["jobsPerMinute"] = rate;
        if (token.OpenJobs is { } open) json["openJobs"] = open;
        if (token.JobFileBytes is { } bytes) json["jobFileBytes"] = bytes;
        if (token.CancelsOwnOnly) json["cancelsOwnOnly"] = true;
        return json;
    }
}
