using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Hyperscale.Det.Jobs.Scenarios.Pages;

namespace Hyperscale.Det.Shell.Cli.JobFiles.Import.Recordings;

/// <summary>Goes through a recorded response once, and finds the values that requests send.</summary>
/// <param name="sent">All values that the recording sends.</param>
internal sealed partial class ResponseSightings(RecordedStep step, HashSet<string> sent)
{
    private static readonly string[] Locations = ["Location", "HX-Redirect", "HX-Location", "HX-Push-Url"];

    private readonly List<Sighting> _found = [];

    // The way to the current value of the JSON. An item of a list has no name.
    private readonly List<(string? Name, int Index)> _path = [];

    private int _listDepth;
    private int _listsOfMade;

    private HarEntry Entry => step.Exchange.Last;

    private string KindOfRequest => field ??= ValueShapes.FindKind(step.Exchange.First.Url!.Path);

    public List<Sighting> List()
    {
        AddJson();
        // Safari has only the URL that the form has led to.
        var isRedirected = step.Exchange.Entries.Count > 1 || step.Exchange.First.IsLostPost;
        if (isRedirected) AddUrl(Entry.Url!.Target, Entry.Url.Target, new() { ["url"] = true });
        if (step.Writes) AddAnswer(isRedirected);

        foreach (var (name, value) in step.Page?.HiddenIds.Where(id => sent.Contains(id.Value)) ?? [])
        {
            var kind = ValueShapes.FindKind(name, Entry.Url!.Path);
            _found.Add(step.Page!.Describe(name, value, step) with { Kind = kind });
        }

        return step.IsAboutOthers ? _found.ConvertAll(found => found with { IsInList = true }) : _found;
    }

    // A write can also answer with a header, with the row of the new item, or with only its id.
    private void AddAnswer(bool isRedirected)
    {
        foreach (var name in Locations)
        {
            if (Entry.Header(name) is { } location) AddUrl(location, location, new() { ["header"] = name });
        }

        var (body, before) = (Entry.Body, _found.Count);
        if (body.Trim().Trim('"') is var id && sent.Contains(id) && ValueShapes.LooksLikeId(id))
        {
            var whole = new JsonObject { ["regex"] = @"([\w-]+)" };
            _found.Add(new Sighting(id, step, whole, SightingRole.Id) { Kind = KindOfRequest });
            return;
        }

        if (isRedirected || !Entry.IsPage || HtmlPieces.IsWhole(Encoding.UTF8.GetBytes(body))) return;

        AddUrl(body, body, []);
        for (var i = before; i < _found.Count; i++)
        {
            var matches = Regex.Matches(body, $"{_found[i].Source!["regex"]}");
            var isInList = matches.Any(match => match.Groups[1].Value != _found[i].Value);
            _found[i] = _found[i] with { IsInList = isInList, Matches = matches.Count };
        }
    }

    private void AddJson()
    {
        if (Entry.Body.AsSpan().TrimStart() is not ['{' or '[', ..]) return;
        try
        {
            using var json = JsonDocument.Parse(Entry.Body);
            // PostgREST answers with a list of what it has made.
            if (Entry.Status == 201 && json.RootElement is { ValueKind: JsonValueKind.Array } list)
                _listsOfMade = list.GetArrayLength() == 1 ? 1 : 0;
            AddValues(json.RootElement);
        }
        // It is not JSON, or a name has half a character.
        catch (Exception e) when (e is JsonException or InvalidOperationException)
        {
            _found.Clear();
        }
    }

    private void AddValues(JsonElement json)
    {
        if (json.ValueKind == JsonValueKind.Array)
        {
            _listDepth++;
            foreach (var (index, item) in json.EnumerateArray().Index()) Enter(null, index, item);
            _listDepth--;
        }
        else if (json.ValueKind == JsonValueKind.Object)
        {
            foreach (var member in json.EnumerateObject()) Enter(member.Name, 0, member.Value);
        }
        else if (json.ValueKind is JsonValueKind.String or JsonValueKind.Number
            && new HarValue(json).Text is { } text)
        {
            AddLeaf(text);
        }
    }

    private void Enter(string? name, int index, JsonElement value)
    {
        _path.Add((name, index));
        AddValues(value);
        _path.RemoveAt(_path.Count - 1);
    }

    private void AddLeaf(string value)
    {
        var isOfWrite = step.Writes && _listDepth <= _listsOfMade;
        if (isOfWrite && ValueShapes.IsUrl(value)) AddUrl(value, Entry.Body, []);
        if (!sent.Contains(value)) return;

        var name = _path.FindLast(part => part.Name is not null).Name ?? "";
        var role = ValueShapes.NamesId(name) ? SightingRole.Id
            : isOfWrite && ValueShapes.NamesFile(name) ? SightingRole.Name
            : SightingRole.Token;
        if (role == SightingRole.Token && !ValueShapes.IsToken(value)) return;

        var names = _path.Select(part => part.Name).OfType<string>().Reverse().ToList();
        if (!names.TrueForAll(ValueShapes.IsPlain)) return;

        var path = string.Concat(_path.Select(part => part.Name is not { } member ? $"[{part.Index}]"
            : Word().IsMatch(member) ? $".{member}"
            : $"['{member}']"));
        _found.Add(new Sighting(value, step, new() { ["json"] = $"${path}" }, role)
        {
            Kind = ValueShapes.FindKind(names) is not "" and var named ? named : KindOfRequest,
            IsInList = _listDepth > _listsOfMade,
        });
    }

    /// <param name="text">What the extract looks at.</param>
    /// <param name="part">The fields of the extract that name this text.</param>
    private void AddUrl(string url, string text, JsonObject part)
    {
        // A pattern gives only its first match.
        var parts = UrlPart().Matches(url).DistinctBy(match => match.Groups["name"].Value);
        foreach (var found in parts.Where(match => sent.Contains(match.Groups["id"].Value)))
        {
            var (name, value) = (found.Groups["name"].Value, found.Groups["id"].Value);
            if (!ValueShapes.LooksLikeId(value) && value != step.Slug) continue;

            var escaped = Regex.Escape(name);
            // JSON can have a backslash before each slash.
            string[] starts =
                found.Groups["path"].Success ? [$"/{escaped}/", $@"/{escaped}\\/"] : [$"[?&]{escaped}="];
            var pattern = starts.Select(start => $@"{start}([\w-]+)")
                .FirstOrDefault(one => TextSources.Gives(one, text, value));
            if (pattern is null) continue;

            var source = part.DeepClone().AsObject();
            source["regex"] = pattern;
            var before = url[..found.Index].Split('"', '\'', ' ')[^1];
            var kind = ValueShapes.FindKind(name, before.Split('?')[0]);
            _found.Add(new Sighting(value, step, source, SightingRole.Id) { Kind = kind });
        }
    }

    [GeneratedRegex(@"\A[A-Za-z_][A-Za-z0-9_]*\z")]
    private static partial Regex Word();

    [GeneratedRegex(
        @"(?<=(?<path>/)(?<name>[A-Za-z][\w.-]{0,60})/|[?&](?<name>[A-Za-z][\w.-]{0,60})=)(?<id>[\w-]+)")]
    private static partial Regex UrlPart();
}
