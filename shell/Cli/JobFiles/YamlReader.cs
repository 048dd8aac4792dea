using System.Text.RegularExpressions;
using YamlDotNet.Core;
using YamlDotNet.Core.Events;

namespace Hyperscale.Det.Shell.Cli.JobFiles;

/// <summary>Reads one YAML document, with anchors and merge keys.</summary>
internal sealed partial class YamlReader
{
    public const int DepthMax = 64;

    /// <summary>Fields that merge keys bring, in the whole file.</summary>
    private const int MergedMax = 100_000;

    private static readonly TagName TextTag = new("tag:yaml.org,2002:str");

    private readonly Scanner _scanner;
    private readonly Parser _events;
    private readonly Dictionary<AnchorName, YamlNode> _anchors = [];
    private int _merged;

    private YamlReader(string text)
    {
        _scanner = new Scanner(new StringReader(text));
        _events = new Parser(_scanner);
    }

    /// <summary>The document. Null, with a fault that continues a sentence about the file, if it is
    /// invalid.</summary>
    public static YamlNode? Read(string text, out string fault)
    {
        var reader = new YamlReader(text);
        fault = "";
        try
        {
            return reader.Document();
        }
        catch (YamlException e)
        {
            // For a tab, the parser names the start of the whole object, often line 1.
            var isTab = e.Message.Contains(" tab ", StringComparison.Ordinal);
            fault = Describe(isTab ? reader._scanner.CurrentPosition : e.Start, e.Message);
        }
        // The parser does so at some unfinished lists, and at escapes for half a character.
        catch (Exception e) when (e is InvalidOperationException or ArgumentException)
        {
            var lastRead = reader._events.Current?.End ?? Mark.Empty;
            fault = Describe(lastRead, "what follows lacks its end, such as ], or has a wrong \\u escape");
        }

        return null;
    }

    private static string Describe(Mark place, string message) =>
        $"is not valid YAML at line {place.Line}, column {place.Column}: {message}";

    private YamlNode Document()
    {
        Next<StreamStart>();
        if (Next<ParsingEvent>() is StreamEnd end) throw Fault(end, "the file is empty");
        Next<ParsingEvent>();
        var node = Node(1);
        Next<DocumentEnd>();
        if (Next<ParsingEvent>() is DocumentStart second)
            throw Fault(second, "a second document begins; keep one job in a file");
        return node;
    }

    private T Next<T>()
        where T : ParsingEvent
    {
        _events.MoveNext();
        return (T)_events.Current!;
    }

    /// <summary>The value that begins at the present event. Its last event is the present one then.</summary>
    private YamlNode Node(int depth)
    {
        var start = _events.Current!;
        if (depth > DepthMax) throw Fault(start, "objects and lists are nested too deeply");
        var line = (int)start.Start.Line;
        YamlNode node;
        switch (start)
        {
            case AnchorAlias alias:
                return _anchors.GetValueOrDefault(alias.Value) ?? throw Fault(
                    start,
                    $"no &{alias.Value} stands before *{alias.Value}; a string that begins with * needs "
                    + "quotes");
            case Scalar scalar:
                var isPlain = scalar.Style == ScalarStyle.Plain && scalar.Tag != TextTag;
                node = new YamlNode.Scalar(scalar.Value, isPlain, line);
                break;
            case SequenceStart:
                var items = new List<YamlNode>();
                while (Next<ParsingEvent>() is not SequenceEnd) items.Add(Node(depth + 1));
                node = new YamlNode.List(items, line);
                break;
            default:
                node = new YamlNode.Map(Fields(depth), line);
                break;
        }

        if (start is NodeEvent { Anchor.IsEmpty: false } named) _anchors[named.Anchor] = node;
        return node;
    }

    private List<YamlField> Fields(int depth)
    {
        var fields = new List<YamlField>();
        var isMerging = false;
        while (Next<ParsingEvent>() is not MappingEnd)
        {
            if (_events.Current is not Scalar name) throw Fault(_events.Current!, "a name is needed here");
            RefuseOddBlank(name);
            if (Next<ParsingEvent>() is Scalar below && below.Start.Line > name.End.Line)
                RefuseOddBlank(below);
            var value = Node(depth + 1);
            isMerging |= IsMerge(name);
            fields.Add(new YamlField(name.Value, value, (int)name.Start.Line));
        }

        return isMerging ? Merged(fields) : fields;
    }

    // With a no-break space, "a: 1" is one valid string. A job would send it in place of the field.
    private static void RefuseOddBlank(Scalar text)
    {
        if (text.Style != ScalarStyle.Plain) return;
        var found = FieldWithOddBlank().Match(text.Value);
        if (!found.Success) return;
        var code = (int)found.Value[^1];
        throw Fault(text, $"here is a no-break space or the like (U+{code:X4}); type a plain space");
    }

    [GeneratedRegex(@"^[\w$.-]+(:[\p{Zs}-[ ]]|[\p{Zs}-[ ]]$)")]
    private static partial Regex FieldWithOddBlank();

    private static bool IsMerge(Scalar name) => name is { Value: "<<", Style: ScalarStyle.Plain };

    // What the map says itself counts more than what it merges; of these, the first one counts.
    private List<YamlField> Merged(List<YamlField> fields)
    {
        var names = fields.Select(field => field.Name).ToHashSet(StringComparer.Ordinal);
        var merged = new List<YamlField>();
        foreach (var field in fields)
        {
            if (field.Name != "<<")
            {
                merged.Add(field);
                continue;
            }

            foreach (var source in field.Value is YamlNode.List list ? list.Items : [field.Value])
            {
                if (source is not YamlNode.Map map)
                    throw Fault(field.Line, "<< needs the *name of an object");
                _merged += map.Fields.Count + 1;
                if (_merged > MergedMax) throw Fault(field.Line, $"<< adds more than {MergedMax} fields");
                merged.AddRange(map.Fields.Where(one => names.Add(one.Name))
                    .Select(one => one with { Line = field.Line }));
            }
        }

        return merged;
    }

    private static YamlException Fault(ParsingEvent at, string message) => new(at.Start, at.Start, message);

    private static YamlException Fault(int line, string message)
    {
        var start = new Mark(0, line, 1);
        return new YamlException(start, start, message);
    }
}
