using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;
using Hyperscale.Det.Shell.Node.Json;
using Microsoft.AspNetCore.WebUtilities;

namespace Hyperscale.Det.Shell.Node.Http;

/// <summary>Describes the routes that a gate serves, in OpenAPI 3.1.</summary>
/// <remarks>ASP.NET's own generator reads the signatures of handlers, and ours take only the context.
/// </remarks>
internal sealed class OpenApiDocument
{
    private const string About = "Submits and follows load tests. Later releases add fields and values, so "
        + "ignore those that you do not know. The schema Report also describes report.json. The "
        + "manual's page http-api.md explains the errors.";

    private static readonly ApiBody Problem = new(ProblemJson.ContentType, null, ApiJson.Compact.ProblemJson);

    private static readonly JsonSerializerOptions Readable = new()
    {
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
        WriteIndented = true,
        NewLine = "\n",
    };

    private readonly OpenApiSchemas _schemas = new();

    /// <summary>The routes, and one more that serves their document.</summary>
    public static IReadOnlyList<ApiRoute> AddTo(IReadOnlyList<ApiRoute> routes)
    {
        var text = new Lazy<string>(() => new OpenApiDocument().Write(routes));
        return
        [
            .. routes,
            new("describe", "GET", "/openapi.json", "these routes as an OpenAPI document",
                context => TextResponse.WriteAsync(context, text.Value, "application/json"))
            {
                Gives = new("application/json"),
                Needs = null,
            },
        ];
    }

    private static JsonObject Parameter(ApiParameter parameter, string place) => new()
    {
        ["name"] = parameter.Name,
        ["in"] = place,
        ["required"] = parameter.IsRequired,
        ["schema"] = new JsonObject { ["type"] = parameter.Type },
    };

    private string Write(IReadOnlyList<ApiRoute> routes)
    {
        var paths = new JsonObject();
        foreach (var route in routes)
            (paths[route.Pattern] ??= new JsonObject())[route.Method.ToLowerInvariant()] = Operation(route);
        var token = new JsonObject { ["type"] = "http", ["scheme"] = "bearer" };
        var document = new JsonObject
        {
            ["openapi"] = "3.1.0",
            ["info"] =
                new JsonObject { ["title"] = "Hyperscale", ["version"] = "1", ["description"] = About },
            ["servers"] = new JsonArray(new JsonObject { ["url"] = "/" }),
            // A gate without tokens needs none.
            ["security"] = new JsonArray(new JsonObject { ["token"] = new JsonArray() }, new JsonObject()),
            ["paths"] = paths,
            ["components"] = new JsonObject
            {
                ["securitySchemes"] = new JsonObject { ["token"] = token },
                ["responses"] = new JsonObject { ["Problem"] = Body(Problem, "An error, as in RFC 9457") },
                ["schemas"] = OpenApiDescriptions.AddTo(_schemas.Named()),
            },
        };
        return $"{document.ToJsonString(Readable)}\n";
    }

    private JsonObject Operation(ApiRoute route)
    {
        var operation = new JsonObject { ["operationId"] = route.Name, ["summary"] = route.Summary };
        if (route.Needs is { } role)
            operation["description"] = $"A token needs the role '{role.ToString().ToLowerInvariant()}'.";
        operation["parameters"] = new JsonArray(
        [
            .. route.Pattern.Split('/').Where(part => part.StartsWith('{'))
                .Select(part => Parameter(new(part[1..^1], IsRequired: true), "path")),
            .. route.Query.Select(one => Parameter(one, "query")),
            .. route.Headers.Select(one => Parameter(one, "header")),
        ]);
        if (route.Takes is { } body) (operation["requestBody"] = Body(body, "The body"))["required"] = true;
        var responses = operation["responses"] = new JsonObject();
        foreach (var status in route.Statuses)
            responses[$"{status}"] = status == StatusCodes.Status204NoContent
                ? new JsonObject { ["description"] = ReasonPhrases.GetReasonPhrase(status) }
                : Body(route.Gives, ReasonPhrases.GetReasonPhrase(status));
        responses["default"] = new JsonObject { ["$ref"] = "#/components/responses/Problem" };
        return operation;
    }

    private JsonObject Body(ApiBody body, string description)
    {
        var schema = body switch
        {
            { Json: { } json } => _schemas.Of(json),
            { MediaType: "application/json" } => OpenApiSchemas.AnyObject(),
            { MediaType: "text/plain" } => new JsonObject { ["type"] = "string" },
            _ => new JsonObject { ["type"] = "string", ["format"] = "binary" },
        };
        return new JsonObject
        {
            ["description"] = body.Description ?? description,
            ["content"] = new JsonObject { [body.MediaType] = new JsonObject { ["schema"] = schema } },
        };
    }
}
