using Hyperscale.Det.Jobs.JobFile.Json;
using Hyperscale.Det.Jobs.Scenarios;
using Hyperscale.Det.Jobs.Scenarios.Http;

namespace Hyperscale.Det.Jobs.JobFile;

/// <summary>Reads the URL of a proxy: <c>http://user:password@host:port</c>.</summary>
/// <remarks>No fault quotes the URL, because it can have a password.</remarks>
public static class ProxyReader
{
    private const string Scheme = "http://";
    private const string Form = "must be like http://host:port or http://user:password@host:port";

    /// <summary>Null for a scenario without a proxy, and with a fault if its values make no URL.</summary>
    public static HttpProxy? Of(ScenarioSpec scenario, out string? fault)
    {
        fault = null;
        if (scenario.Proxy is not { } url) return null;
        var proxy = Parse(url, scenario.Variables);
        if (proxy is null) fault = $"the proxy {Form}";
        return proxy;
    }

    internal static TextTemplate? Read(JsonValue at, TemplateReader texts, IReadOnlyList<VariableSpec> known)
    {
        if (texts.Text(at) is not { } url) return null;
        var sources = url.Names.Select(name => (Name: name, Source: SourceOf(name, known))).ToList();
        if (sources.Find(one => one.Source is not (VariableSource.Constant or VariableSource.Secret)) is
            { Name: { } changing })
        {
            at.Fault($"uses ${{{FoundText.Shown(changing)}}}; a proxy can use only constants and secrets");
            return url;
        }

        // The secrets of a job that has ended are erased.
        if (sources.Exists(one => one.Source!.Fixed is null)) return url;
        if (Parse(url, known) is not { } proxy) at.Fault(Form);
        // A refusal would quote a secret host. Workers check every host again.
        else if (!url.Parts.Skip(LoginEnd(url)).Any(part => IsSecret(part, known)))
            at.UseUrl($"{Scheme}{proxy.Address}");
        return url;
    }

    private static HttpProxy? Parse(TextTemplate template, IReadOnlyList<VariableSpec> known)
    {
        // A value in the user name or password stands for itself, also with a percent sign.
        var loginEnd = LoginEnd(template);
        var url = string.Concat(template.Parts.Select((part, i) =>
        {
            var text = part.IsName ? SourceOf(part.Text, known)?.Fixed ?? "" : part.Text;
            return part.IsName && i < loginEnd ? text.Replace("%", "%25", StringComparison.Ordinal) : text;
        })).Trim();
        if (!url.StartsWith(Scheme, StringComparison.OrdinalIgnoreCase)) return null;
        var end = url.LastIndexOf('@');
        var address = url[Math.Max(end + 1, Scheme.Length)..].TrimEnd('/');
        // Programs disagree on the usual port of a proxy.
        var hasPort = address.LastIndexOf(':') > address.LastIndexOf(']');
        if (!hasPort || address.AsSpan().ContainsAny('/', '?')) return null;
        if (UrlSyntax.FaultOf($"{Scheme}{address}") is not null) return null;
        var (host, port) = UrlSyntax.HostOf($"{Scheme}{address}");
        if (end < 0) return new HttpProxy(host, port, null);
        var login = url[Scheme.Length..end];
        if (!login.Contains(':', StringComparison.Ordinal)) login += ":";
        return new HttpProxy(host, port, Uri.UnescapeDataString(login));
    }

    // The part with the last @; 0 without one.
    private static int LoginEnd(TextTemplate url) => url.Parts.Index()
        .LastOrDefault(part => !part.Item.IsName && part.Item.Text.Contains('@', StringComparison.Ordinal))
        .Index;

    private static bool IsSecret(TemplatePart part, IReadOnlyList<VariableSpec> known) =>
        part.IsName && SourceOf(part.Text, known) is VariableSource.Secret;

    private static VariableSource? SourceOf(string name, IReadOnlyList<VariableSpec> known) =>
        known.FirstOrDefault(variable => variable.Name == name)?.Source;
}
