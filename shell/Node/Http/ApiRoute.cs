using System.Text.Json.Serialization.Metadata;
using Hyperscale.Det.Shell.Node.Access;

namespace Hyperscale.Det.Shell.Node.Http;

/// <summary>One path and method of the API.</summary>
/// <param name="Name">Generated clients name their method after it, so it never changes.</param>
/// <param name="Summary">One line for people.</param>
internal sealed record ApiRoute(
    string Name, string Method, string Pattern, string Summary, RequestDelegate Handle)
{
    /// <summary>The methods that are answered: whatever can be read can be asked for its headers alone, but
    /// for streams, which have no end to wait for.</summary>
    public IReadOnlyList<string> Methods =>
        Method == HttpMethods.Get && !IsStream ? [HttpMethods.Get, HttpMethods.Head] : [Method];

    /// <summary>Any other query parameter is refused.</summary>
    public IReadOnlyList<ApiParameter> Query { get; init; } = [];

    public IReadOnlyList<ApiParameter> Headers { get; init; } = [];

    /// <summary>The body of a request; null if it has none.</summary>
    public ApiBody? Takes { get; init; }

    /// <summary>The body of a success.</summary>
    public required ApiBody Gives { get; init; }

    /// <summary>The statuses of a success.</summary>
    public IReadOnlyList<int> Statuses { get; init; } = [StatusCodes.Status200OK];

    public bool IsStream => Gives.MediaType == "text/event-stream";

    /// <summary>The role that a token needs here; null if the route needs no token.</summary>
    public AccessRole? Needs { get; init; } =
        Method == HttpMethods.Get ? AccessRole.Read : AccessRole.Operate;

    /// <summary>What the audit log calls a request that changes something; null if it changes
    /// nothing.</summary>
    public string? Change { get; init; } = Method == HttpMethods.Get ? null : $"{Method}:{Pattern}";
}

/// <param name="Type">As JSON Schema names it.</param>
internal sealed record ApiParameter(string Name, string Type = "string", bool IsRequired = false);

/// <param name="Json">What reads or writes it; null if no type of ours does.</param>
internal sealed record ApiBody(string MediaType, string? Description = null, JsonTypeInfo? Json = null)
{
    public static readonly ApiBody Text = new("text/plain");

    public static implicit operator ApiBody(JsonTypeInfo json) => new("application/json", null, json);
}
