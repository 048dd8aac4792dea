using System.Text;
using System.Text.Unicode;
using Hyperscale.Det.Jobs.JobFile;
using Hyperscale.Det.Jobs.Scenarios;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Load.Meters;
using Hyperscale.Det.Results;

namespace Hyperscale.Det.Shell.Cli.Views;

/// <summary>Writes a curl command for bash or zsh that sends the same request again.</summary>
internal static class CurlLine
{
    // A longer body, or one that is no text, goes into a file.
    private const int BodyBytesMax = 8 * 1024;

    /// <param name="scenario">Null for a workflow of one fixed request.</param>
    /// <param name="folder">Of the job file.</param>
    public static string Of(SeenRequest seen, ScenarioSpec? scenario, string folder, Duration timeout)
    {
        List<string> words = ["curl", "-i", .. Connection(seen, scenario, folder)];
        if (seen.Error == RequestErrors.TimedOut)
            words.AddRange("--max-time", FormattableString.Invariant($"{timeout.Milliseconds / 1000m}"));
        var hasBody = Has(seen, "Content-Length");
        if (seen.Method == "HEAD") words.Add("--head");
        else if (seen.Method != (hasBody ? "POST" : "GET")) words.AddRange("-X", seen.Method);
        words.Add(seen.Url);
        foreach (var header in seen.RequestHeaders.Where(h => !Is(h, "Host") && !Is(h, "Content-Length")))
            words.AddRange("-H", header.Split(':', 2) is [var name, " " or ""] ? $"{name};" : header);
        // Curl would add these.
        List<string> own = ["User-Agent", "Accept"];
        if (hasBody) own.Add("Content-Type");
        if (IsLarge(seen)) own.Add("Expect");
        foreach (var name in own.Where(name => !Has(seen, name))) words.AddRange("-H", $"{name}:");
        if (Has(seen, "Accept-Encoding")) words.Add("--compressed");
        if (hasBody) words.AddRange(Body(seen));
        return string.Join(' ', words.Select(Quoted));
    }

    private static IEnumerable<string> Connection(SeenRequest seen, ScenarioSpec? scenario, string folder)
    {
        var isTls = seen.Url.StartsWith("https", StringComparison.Ordinal);
        if (scenario?.Version == HttpVersion.Http2) yield return "--http2-prior-knowledge";
        else if (isTls && scenario?.Version != HttpVersion.Auto) yield return "--http1.1";
        foreach (var word in Proxy(scenario)) yield return word;
        if (!isTls && scenario is { Proxy: not null, Version: HttpVersion.Http2 })
            yield return "--proxytunnel";
        if (seen.Url.AsSpan().ContainsAny("[]{}")) yield return "--globoff";
        if (seen.Url.Contains("/.", StringComparison.Ordinal)) yield return "--path-as-is";
        var host = seen.Url.Split('/')[2];
        if (seen.Server != host && seen.Server != $"{host}:{(isTls ? 443 : 80)}")
        {
            yield return "--connect-to";
            yield return $"::{seen.Server}";
        }

        if (!isTls || scenario?.Tls is not { } tls) yield break;
        if (tls.IsUnchecked) yield return "--insecure";
        (string, string?)[] files =
            [("--cacert", tls.Authority), ("--cert", tls.Certificate), ("--key", tls.Key)];
        foreach (var (option, file) in files)
        {
            if (file is null) continue;
            yield return option;
            yield return Path.Combine(folder, file);
        }
    }

    // Curl asks for the password.
    private static string[] Proxy(ScenarioSpec? scenario) =>
        scenario is null || ProxyReader.Of(scenario, out _) is not { } proxy ? []
        : proxy.Login is not { } login ? ["--proxy", proxy.Address]
        : ["--proxy", proxy.Address, "--proxy-user", login.Split(':')[0]];

    private static string[] Body(SeenRequest seen)
    {
        var body = seen.RequestBody.Span;
        if (!IsLarge(seen) && Utf8.IsValid(body) && !body.Contains((byte)0))
            return ["--data-raw", Encoding.UTF8.GetString(body)];
        // Only its owner can read it.
        var path = Path.GetTempFileName();
        File.WriteAllBytes(path, body);
        return ["--data-binary", $"@{path}"];
    }

    private static bool IsLarge(SeenRequest seen) => seen.RequestBody.Length > BodyBytesMax;

    private static bool Has(SeenRequest seen, string name) => seen.RequestHeaders.Any(h => Is(h, name));

    private static bool Is(string header, string name) =>
        header.StartsWith($"{name}:", StringComparison.OrdinalIgnoreCase);

    // Values of the target can be in it. They must stay text in the shell and on the screen.
    private static string Quoted(string word)
    {
        if (word != "" && word.All(c => char.IsAsciiLetterOrDigit(c) || c is '-' or '.' or '/' or '_'))
            return word;
        if (!word.Any(char.IsControl)) return $"'{word.Replace("'", @"'\''", StringComparison.Ordinal)}'";
        return $"$'{string.Concat(word.Select(Escaped))}'";
    }

    private static string Escaped(char c) => c switch
    {
        '\\' or '\'' => $"\\{c}",
        '\n' => @"\n",
        '\r' => @"\r",
        _ when char.IsControl(c) => string.Concat(Encoding.UTF8.GetBytes([c]).Select(b => $"\\x{b:x2}")),
        _ => c.ToString(),
    };
}
