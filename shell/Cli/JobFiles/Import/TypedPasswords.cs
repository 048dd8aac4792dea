using System.Text;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using System.Text.Unicode;
using Hyperscale.Det.Jobs;

namespace Hyperscale.Det.Shell.Cli.JobFiles.Import;

/// <summary>Takes the passwords out of a converted job, and puts secret variables in their places. Job files
/// go into version control, and their owners and operators see them in results.</summary>
internal sealed partial class TypedPasswords
{
    private const string BasicScheme = "Basic ";
    private const int PrefixLengthMax = 40;

    // A checkbox can have such a name too, as in remember_password=on.
    private static readonly string[] Switches = ["", "0", "1", "true", "false", "on", "off", "yes", "no"];

    private readonly Dictionary<string, string> _variableOf = [];
    private readonly JsonObject _variables;
    private readonly List<(string Name, string Value)> _found = [];
    private readonly string _jobText;
    private readonly string _prefix;

    private TypedPasswords(JsonObject job, string? file)
    {
        (_jobText, _variables) = (job.ToJsonString(), job["variables"]?.AsObject() ?? []);
        // Jobs must not share a variable, or one job's password would go to the other's server.
        var name = Path.GetFileNameWithoutExtension(file) ?? $"{job["name"]}";
        var word = NotInName().Replace(name, "_").Trim('_').ToUpperInvariant();
        _prefix = word is [>= 'A', ..] ? word[..Math.Min(word.Length, PrefixLengthMax)] : "JOB";
    }

    /// <param name="file">Where the job is saved; null if it is printed.</param>
    /// <returns>The environment variables that the job then needs, with their values.</returns>
    public static IReadOnlyList<(string Name, string Value)> TakeFrom(JsonObject job, string? file = null)
    {
        var passwords = new TypedPasswords(job, file);
        var workflow = job["workflows"]![0]!;
        if (workflow["http"] is JsonObject shared) passwords.TakeFromShared(shared);
        passwords.TakeFromSteps(workflow["steps"]!.AsArray());
        if (passwords._found.Count > 0 && passwords._variables.Parent is null)
            job.Insert(job.Count - 1, "variables", passwords._variables);
        return passwords._found;
    }

    private void TakeFromShared(JsonObject shared)
    {
        TakeFromRequest(shared);
        if ((string?)shared["proxy"] is not { } proxy) return;

        shared["proxy"] = ProxyPassword().Replace(
            proxy, written => Substitute(Uri.UnescapeDataString(Unescape(written.Value))) ?? written.Value);
    }

    private void TakeFromSteps(JsonArray steps)
    {
        foreach (var step in ConvertedJob.ListRequests(steps))
        {
            var request = step["webSocket"] as JsonObject ?? step;
            TakeFromRequest(request);
            SentValues.ReplaceInMessage(request, FindVariable);
        }
    }

    private void TakeFromRequest(JsonObject request)
    {
        MoveBasicHeaderToAuth(request);
        SentValues.Replace(request, FindVariable);
        if (((string?)request["auth"]?["basic"])?.Split(':', 2) is not [var user, var password]) return;

        if (Substitute(Unescape(password)) is { } placeholder)
            request["auth"]!["basic"] = $"{user}:{placeholder}";
    }

    // Base64 hides nothing.
    private static void MoveBasicHeaderToAuth(JsonObject request)
    {
        if (request["headers"] is not JsonObject headers) return;

        var (name, value) = headers.FirstOrDefault(header => RecordedRequest.Is(header.Key, "Authorization"));
        var written = $"{value}";
        if (!written.StartsWith(BasicScheme, StringComparison.OrdinalIgnoreCase)) return;

        var bytes = new byte[written.Length];
        if (!Convert.TryFromBase64String(written[BasicScheme.Length..], bytes, out var length)) return;
        var login = bytes.AsSpan(0, length);
        if (!Utf8.IsValid(login) || !login.Contains((byte)':')) return;

        headers.Remove(name);
        if (headers.Count == 0) request.Remove("headers");
        request["auth"] = new JsonObject { ["basic"] = RequestParts.Literal(Encoding.UTF8.GetString(login)) };
    }

    private string? FindVariable(SentValue sent)
    {
        // The segment after /password/ is a route.
        if (sent.Place is SentPlace.Path or SentPlace.Word || !PasswordName().IsMatch(sent.Name)) return null;
        return Switches.Contains(sent.Value, StringComparer.OrdinalIgnoreCase) ? null : Declare(sent.Value);
    }

    private string? Substitute(string password) => Declare(password) is { } name ? $"${{{name}}}" : null;

    /// <returns>The variable's name; null for a value that nobody can have typed.</returns>
    private string? Declare(string password)
    {
        if (_variableOf.TryGetValue(password, out var known)) return known;
        if (password.Length is 0 or > JobLimits.VariableLengthMax) return null;
        if (password.Any(char.IsControl)) return null;

        var name = "password";
        for (var number = 2; IsTaken(name); number++) name = $"password{number}";
        var source = $"{_prefix}_{name.ToUpperInvariant()}";
        _variables[name] = new JsonObject { ["env"] = source, ["secret"] = true };
        _found.Add((source, password));
        return _variableOf[password] = name;
    }

    // A value from a response can have the name.
    private bool IsTaken(string name) =>
        _variables.ContainsKey(name) || _jobText.Contains($"${{{name}}}", StringComparison.Ordinal);

    private static string Unescape(string written) => written.Replace("$${", "${", StringComparison.Ordinal);

    [GeneratedRegex(
        @"(?i:passw(or)?d|passwort|passphrase|passcode|pwd|secret|(?<![a-z])(pass|pw|pin))"
            + @"[\W_]*(?i:\d|confirm|confirmation|repeat|again|new|old|first|second|text)?\]?\z")]
    private static partial Regex PasswordName();

    [GeneratedRegex(@"(?<=\Ahttp://[^:@]*:).+(?=@[^@]*\z)")]
    private static partial Regex ProxyPassword();

    [GeneratedRegex("[^A-Za-z0-9]+")]
    private static partial Regex NotInName();
}
