using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Hyperscale.Det.Jobs.Scenarios.Bodies;
using Json.Path;
using JsonPath = Json.Path.JsonPath;

namespace Hyperscale.Det.Shell.Load.Generator.Queries;

/// <summary>JSON paths by RFC 9535.</summary>
internal sealed partial class JsonQueries : IQueryLanguage
{
    // The library calls itself for each level of a document.
    private const int DepthMax = 256;

    // What the library visits in about a second.
    private const double VisitsMax = 2_000_000;

    private static readonly JsonSerializerOptions AsWritten = new()
    {
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
        MaxDepth = DepthMax + 1,
    };

    private readonly ParsedQueries<ParsedPath> _paths = new(PathOf);

    // The library's table of functions is not for several threads, so this runs once and before any path.
    static JsonQueries()
    {
        FunctionRepository.Register(new PatternFunction("match", isWhole: true), typeof(PatternFunction));
        FunctionRepository.Register(new PatternFunction("search", isWhole: false), typeof(PatternFunction));
        FunctionRepository.Register(new InTime(), typeof(InTime));
    }

    public string? FaultOf(string query) => _paths[query].Fault;

    public IParsedBody? Parse(ReadOnlySpan<byte> body, string? type, out string? fault)
    {
        fault = null;
        if (body.StartsWith("\uFEFF"u8)) body = body[3..];
        var copy = new BodyCopy(body);
        try
        {
            return new Document(JsonDocument.Parse(copy.Bytes, new() { MaxDepth = DepthMax }), copy, _paths);
        }
        catch (JsonException)
        {
            copy.Release();
            fault = $"the body is not JSON, or has more than {DepthMax} levels";
            return null;
        }
    }

    /// <summary>Each filter looks at the time first, and each negation stands in parentheses: the library
    /// reads <c>!a &amp;&amp; b</c> as <c>!(a &amp;&amp; b)</c>.</summary>
    internal static string RewriteForLibrary(string query)
    {
        var (depth, negatedAt) = (0, new Stack<int>());
        return Token().Replace(query, token =>
        {
            var closing = "";
            var endsOperand = token.Value is "&&" or "||" or "," or ")" or "]";
            for (; endsOperand && negatedAt.TryPeek(out var last) && last == depth; negatedAt.Pop())
                closing += ")";

            if (token.Value is "(" or "[") depth++;
            if (token.Value is ")" or "]") depth--;
            if (token.Value == "!") negatedAt.Push(depth);
            return token.Value switch
            {
                "?" => "?in_time(1) && ",
                "!" => "(!",
                _ => closing + token.Value,
            };
        });
    }

    private static (ParsedPath?, string?) PathOf(string query)
    {
        try
        {
            // Faults name places in the path as it was written.
            var written = JsonPath.Parse(query);
            var timed = RewriteForLibrary(query);
            var quick = QuickJsonPath.Find(written, query);
            return (new ParsedPath(timed == query ? written : JsonPath.Parse(timed), quick), null);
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

    private static FoundValue ValueOf(JsonElement value) => value.ValueKind switch
    {
        JsonValueKind.String => new FoundValue(value.GetString()!),
        JsonValueKind.Object or JsonValueKind.Array => ValueOf(NodeOf(value)),
        _ => new FoundValue(value.GetRawText(), IsJson: true),
    };

    private static JsonNode? NodeOf(JsonElement value) => value.ValueKind switch
    {
        JsonValueKind.Object => JsonObject.Create(value),
        JsonValueKind.Array => JsonArray.Create(value),
        _ => JsonValue.Create(value),
    };

    // Each further descent visits a node once for each node above it.
    private static double VisitsOf(JsonNode? node, int depth, int descents) =>
        Enumerable.Range(0, descents - 1).Aggregate(1.0, (ways, i) => ways * (depth - i) / (i + 1))
        + (node as JsonArray ?? (node as JsonObject)?.Select(member => member.Value) ?? [])
            .Sum(child => VisitsOf(child, depth + 1, descents));

    [GeneratedRegex(
        """'(\\.|[^'\\])*'|"(\\.|[^"\\])*"|\.\.|&&|\|\||!=|[?!,()[\]]""", RegexOptions.ExplicitCapture)]
    private static partial Regex Token();

    /// <summary>Each filter calls it first. The library has no other place to look at the time.</summary>
    private sealed class InTime : LogicalFunctionDefinition
    {
        public override string Name => "in_time";

        /// <summary>The library finds it by its name.</summary>
        [SuppressMessage("Performance", "CA1822", Justification = "The library finds no static method.")]
        public bool Evaluate(JsonNode? _) => QueryClock.Check();
    }

    /// <param name="Quick">Null if only the library can follow it.</param>
    private sealed record ParsedPath(JsonPath OfLibrary, QuickJsonPath? Quick);

    private sealed class Document(JsonDocument document, BodyCopy copy, ParsedQueries<ParsedPath> paths)
        : IParsedBody
    {
        private JsonNode? _root;

        public void Release()
        {
            document.Dispose();
            copy.Release();
        }

        public string? Find(string query, string? attribute, List<FoundValue> found, int countMax)
        {
            var (parsed, fault) = paths[query];
            if (parsed is not var (path, quick)) return $"the path with its values is not valid ({fault})";
            try
            {
                var values = new List<JsonElement>();
                if (quick?.TryAdd(document.RootElement, values) == true)
                {
                    found.AddRange(values.Take(countMax - found.Count).Select(ValueOf));
                    return null;
                }

                var root = _root ??= NodeOf(document.RootElement);
                if (query.AsSpan().Count("..") > 1
                    && Token().Matches(query).Count(token => token.Value == "..") is > 1 and var descents
                    && VisitsOf(root, descents - 1, descents) > VisitsMax) return IResponseQueries.Overdue;
                foreach (var match in path.Evaluate(root).Matches.Take(countMax - found.Count))
                    found.Add(ValueOf(match.Value));
                return null;
            }
            catch (TargetInvocationException e) when (e.InnerException is TimeoutException)
            {
                return IResponseQueries.Overdue;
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
