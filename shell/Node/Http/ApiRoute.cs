using Hyperscale.Det.Shell.Node.Access;

namespace Hyperscale.Det.Shell.Node.Http;

/// <summary>One path and method of the API.</summary>
/// <param name="Summary">One line for people.</param>
/// <param name="Query">Names of the query parameters it takes.</param>
internal sealed record ApiRoute(
    string Method, string Pattern, string Summary, IReadOnlyList<string> Query, RequestDelegate Handle)
{
    /// <summary>The methods that are answered: whatever can be read can be asked for its headers alone, but
    /// for streams, which have no end to wait for.</summary>
    public IReadOnlyList<string> Methods =>
        Method == HttpMethods.Get && !IsStream ? [HttpMethods.Get, HttpMethods.Head] : [Method];

    public bool IsStream { get; init; }

    /// <summary>The role that a token needs here; null if the route needs no token.</summary>
    public AccessRole? Needs { get; init; } =
        Method == HttpMethods.Get ? AccessRole.Read : AccessRole.Operate;

    /// <summary>What the audit log calls a request that changes something; null if it changes
    /// nothing.</summary>
    public string? Change { get; init; } = Method == HttpMethods.Get ? null : $"{Method}:{Pattern}";
}
