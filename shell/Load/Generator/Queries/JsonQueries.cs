using System.Reflection;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;
using Hyperscale.Det.Jobs.Scenarios.Bodies;
using Json.Path;
using JsonPath = Json.Path.JsonPath;

namespace Hyperscale.Det.Shell.Load.Generator.Queries;

/// <summary>JSON paths by RFC 9535.</summary>
internal sealed class JsonQueries : IQueryLanguage
{
    // The library calls itself for each level of a document.
    private const int DepthMax = 256;

    private static readonly JsonSerializerOptions AsWritten = new()
    {
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
        MaxDepth = DepthMax + 1,
    };

    private readonly ParsedQueries<JsonPath> _paths = new(PathOf);

    // The library's table of functions is not for several threads, so this runs once and before any path.
    static JsonQueries()
    {
        FunctionRepository.Register(new PatternFunction("match", isWhole: true), typeof(PatternFunction));
        FunctionRepository.Register(new PatternFunction("search", isWhole: false), typeof(PatternFunction));
    }

    public string? FaultOf(string query) => _paths[query].Fault;

    public IParsedBody? Parse(ReadOnlySpan<byte> body, string? type, out string? fault)
    {
        fault = null;
        if (body.StartsWith("\uFEFF"u8)) body = body[3..];
        try
        {
            return new Document(JsonNode.Parse(body, null, new() { MaxDepth = DepthMax }), _paths);
        }
        catch (JsonException)
        {
            fault = $"the body is not JSON, or has more than {DepthMax} levels";
            return null;
        }
    }

    private static (JsonPath?, string?) PathOf(string query)
    {
        try
        {
            return (JsonPath.Parse(query), null);
        }
        catch (PathParseException e)
        {
            return (null, $"at character {e.Index + 1}: {e.Message.TrimEnd('.')}");
        }
        // The library reads past the end of some paths that stop too soon.
        catch (Exception e) when (e is IndexOutOfRangeException or ArgumentException)
        {
            return (null, "it is not complete");
        }
    }

    private static FoundValue ValueOf(JsonNode? node) => node?.GetValueKind() == JsonValueKind.String
        ? new FoundValue(node.GetValue<string>())
        : new FoundValue(node?.ToJsonString(AsWritten) ?? "null", IsJson: true);

    private sealed class Document(JsonNode? root, ParsedQueries<JsonPath> paths) : IParsedBody
    {
        public string? Find(string query, string? attribute, List<FoundValue> found, int countMax)
        {
            var (path, fault) = paths[query];
            if (path is null) return $"the path with its values is not valid ({fault})";
            try
            {
                foreach (var match in path.Evaluate(root).Matches.Take(countMax - found.Count))
                    found.Add(ValueOf(match.Value));
                return null;
            }
            // Objects and texts are read when the path comes to them.
            catch (Exception e)
                when (e is ArgumentException or InvalidOperationException or TargetInvocationException)
            {
                return "the JSON has a name twice in one object, or a text that is invalid Unicode";
            }
            // The library compares numbers as decimals.
            catch (Exception e) when (e is FormatException or OverflowException)
            {
                return "a filter cannot compare a number above 7.9e28";
            }
        }
    }
}
