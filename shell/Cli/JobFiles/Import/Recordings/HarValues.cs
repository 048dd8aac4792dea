using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Hyperscale.Det.Jobs;

namespace Hyperscale.Det.Shell.Cli.JobFiles.Import.Recordings;

/// <summary>Finds the values of a recording that came from earlier responses, and makes extracts of them.
/// </summary>
internal sealed partial class HarValues
{
    // A form can come from an older page, as after the back button.
    private const int PagesMax = 3;
    private const int NamedIdsMax = 3;

    private readonly ConvertedJob _job;
    private readonly SightingIndex _index;
    private readonly RecordedIds _ids;
    private readonly DrawnUuids _uuids;
    private readonly HashSet<string> _inWrittenPaths = [];
    private readonly Dictionary<string, int> _names =
        new() { ["vu"] = 1, ["run"] = 1, ["item"] = 1, ["TARGET"] = 1 };

    // The newest comes first.
    private readonly List<RecordedStep> _pages = [];

    // The source of each token that was sent; null if the user or the browser made it up.
    private readonly Dictionary<string, (Sighting Found, bool IsEncoded)?> _tokens = [];

    // These two are of the current step.
    private readonly Dictionary<string, string> _types = [];
    private readonly SortedSet<string> _doubtful = new(StringComparer.Ordinal);

    private HarValues(IReadOnlyList<RecordedStep> steps, ConvertedJob job)
    {
        var values = new HashSet<string>();
        foreach (var step in steps)
        {
            if (step.Exchange.First.Url is { } url && ValueShapes.HasDate(url.Path))
                values.UnionWith([url.Origin + url.Path, url.Path]);
            Replace(step, sent =>
            {
                values.Add(sent.Value);
                if (step.Writes && sent.Place == SentPlace.Path) _inWrittenPaths.Add(sent.Value);
                return null;
            });
        }

        (_job, _index) = (job, new SightingIndex(values));
        (_ids, _uuids) = (new RecordedIds(_index), new DrawnUuids(job, TakeName));
    }

    /// <summary>Puts placeholders into the steps, and extracts into the earlier ones.</summary>
    public static void Connect(IReadOnlyList<RecordedStep> steps, ConvertedJob job)
    {
        var values = new HarValues(steps, job);
        foreach (var step in steps) values.Take(step);
    }

    private static void Replace(RecordedStep step, Func<SentValue, string?> formulaOf)
    {
        SentValues.Replace(step.Json["webSocket"] as JsonObject ?? step.Json, formulaOf);
        foreach (var message in step.Messages) SentValues.ReplaceInMessage(message["webSocket"]!, formulaOf);
    }

    private void Take(RecordedStep step)
    {
        FollowDatedUrl(step);
        FindTypes(step);
        Replace(step, sent => sent.Value == "" ? null : FindFormula(sent, step));
        if (_doubtful.Count > 0)
        {
            var more = _doubtful.Count > NamedIdsMax ? $" and {_doubtful.Count - NamedIdsMax} more" : "";
            step.Ask($"it writes with the recorded {string.Join(", ", _doubtful.Take(NamedIdsMax))}{more}, "
                + "and so may change what the job has not made");
            _doubtful.Clear();
        }

        if (step.Exchange.First.IsWebSocket) return;

        _ids.OnResponse(step, _index.Add(step));
        if (step.Page is not null) _pages.Insert(0, step);
        if (_pages.Count > PagesMax) _pages.RemoveAt(PagesMax);
    }

    // The URL of a new article has the day on which it was made.
    private void FollowDatedUrl(RecordedStep step)
    {
        var url = step.Exchange.First.Url!;
        if (!ValueShapes.HasDate(url.Path) || (string?)step.Json["url"] is not { } written) return;

        var query = written.Split('?', 2) is [_, var fields] ? $"?{fields}" : "";
        if (FindToken(new("link", url.Origin + url.Path, SentPlace.Word), step) is { } whole)
            step.Json["url"] = $"${{{whole}}}{query}";
        else if (FindToken(new("path", url.Path, SentPlace.Word), step) is { } path)
            step.Json["url"] = $"{_job.StartOf(url)}${{{path}}}{query}";
    }

    // With object_type=issue, object_id is the id of an issue.
    private void FindTypes(RecordedStep step)
    {
        _types.Clear();
        Replace(step, sent =>
        {
            if (sent.Name.EndsWith("type", StringComparison.OrdinalIgnoreCase))
                _types[ValueShapes.FindKind(sent.Name[..^"type".Length])] = ValueShapes.FindKind(sent.Value);
            return null;
        });
    }

    private string? FindFormula(SentValue sent, RecordedStep step)
    {
        var kind = sent.Place == SentPlace.Path
            ? ValueShapes.FindKind(sent.Name)
            : ValueShapes.FindKind(sent.Name, sent.Owner, step.Exchange.First.Url!.Path);
        if (_types.GetValueOrDefault(kind) is { } type && _ids.HasMade(sent.Value, type)) kind = type;

        var isUnseen = !_ids.WasSent(sent.Value) && !_index.MayHave(sent.Value);
        var drawn = _uuids.Find(sent.Value)
            ?? (isUnseen ? _uuids.Draw(sent, step, _inWrittenPaths.Contains(sent.Value)) : null);
        if (sent.Place != SentPlace.Word && !sent.IsInReferer) _ids.OnSent(sent.Value, kind);
        if (drawn is not null) return drawn;
        if (Extract(_ids.FindMade(sent, kind), sent, step) is { } made) return made;
        if (sent.Place == SentPlace.Word) return null;

        var hidden = sent.Place == SentPlace.Field ? FindHidden(sent) : null;
        if (!_ids.IsId(sent, kind))
            return Extract(hidden ?? _ids.FindLinked(sent), sent, step) ?? FindToken(sent, step);

        var isChosen = sent.Place == SentPlace.Field
            && _pages.Exists(page => page.Page!.Offers(sent.Name, sent.Value));
        return isChosen ? null : FindId(sent, kind, hidden ?? _ids.Find(sent.Value, kind), step);
    }

    /// <summary>For an id that no write has answered with.</summary>
    private string? FindId(SentValue sent, string kind, Sighting? found, RecordedStep step)
    {
        var value = sent.Value;
        if (found is null && ValueShapes.IsToken(value)) found = FindTokenSource(value)?.Found;
        var isOwn = found is { IsInList: false } && !_ids.IsForeign(value, kind);
        var mayChange = step.Writes && !sent.IsInReferer;
        if ((isOwn || !mayChange) && Extract(found, sent, step) is { } name)
        {
            if (!isOwn && !sent.IsInReferer) _ids.OnForeign(value, kind);
            return name;
        }

        // A browser makes up ids of its own, as for requests. No response has had those.
        var isOfItem = found is not null || sent.Place == SentPlace.Path || _ids.IsForeign(value, kind)
            || (ValueShapes.NamesOnlyId(sent.Name) && (ValueShapes.IsNumber(value) || _index.MayHave(value)));
        if (!isOfItem || sent.IsInReferer) return FindToken(sent, step);

        _ids.OnForeign(value, kind);
        var place = sent.Place == SentPlace.Path ? $"/{sent.Name}/{value}" : $"{sent.Name} {value}";
        if (mayChange) _doubtful.Add(RawText.Shown(RawText.Mended(place)).Replace("${", "$ {", default));
        return null;
    }

    private Sighting? FindHidden(SentValue sent)
    {
        foreach (var step in _pages)
        {
            if (step.Page!.FindHidden(sent.Name, sent.Value) is not { } source) continue;

            var isInList = step.Page.IsInList(sent.Name);
            return new Sighting(sent.Value, step, source, SightingRole.Id) { IsInList = isInList };
        }

        return null;
    }

    private string? FindToken(SentValue sent, RecordedStep step)
    {
        if (!ValueShapes.IsToken(sent.Value)) return null;

        // Pages have many URLs, so only the answer to a write is a source of one.
        if (ValueShapes.IsUrl(sent.Value))
        {
            var answered = _index.List(sent.Value).FirstOrDefault(one => one.Step.Writes && !one.IsInList);
            return Extract(answered, sent, step);
        }

        var isFirst = !_tokens.ContainsKey(sent.Value);
        if (FindTokenSource(sent.Value) is var (found, isEncoded) && Extract(found, sent, step) is { } name)
            return isEncoded ? $"urlDecode({name})" : name;
        if (isFirst && ValueShapes.NamesToken(sent.Name))
            _job.Note($"{step}: sends the recorded value of {RawText.Shown(sent.Name)}, because no earlier "
                + "response has it; if it expires, get it with a step and extract it");
        return null;
    }

    private (Sighting Found, bool IsEncoded)? FindTokenSource(string token)
    {
        if (_tokens.TryGetValue(token, out var known)) return known;
        if (_index.FindToken(token) is { } found) return _tokens[token] = (found, false);

        var encoded = Uri.EscapeDataString(token);
        return _tokens[token] = encoded != token && _index.FindToken(encoded) is { } raw ? (raw, true) : null;
    }

    /// <returns>The name of the value; null without a source, or if its step has no room for it.</returns>
    private string? Extract(Sighting? found, SentValue sent, RecordedStep user)
    {
        if (found is not { Source: { } source, Step: var step }) return null;

        var written = source is { Count: 1 } && source["json"] is { } path ? path : source;
        var extracts = step.Json["extract"]?.AsObject() ?? [];
        var name = extracts.FirstOrDefault(extract => JsonNode.DeepEquals(extract.Value, written)).Key;
        if (name is null)
        {
            // A missing value fails its step, and a Referer is not worth that.
            if (sent.IsInReferer || extracts.Count == JobLimits.StepPartsMax) return null;
            extracts[name = TakeName(sent.Name)] = written.DeepClone();
            if (extracts.Parent is null) step.Json["extract"] = extracts;
        }

        user.Sources.Add(step);
        return name;
    }

    private string TakeName(string wanted)
    {
        var stem = NotInName().Replace(wanted, "_").Trim('_') is [>= 'A', ..] and var word ? word : "value";
        var name = stem = stem[..Math.Min(stem.Length, 40)];
        while (!_names.TryAdd(name, 1)) name = $"{stem}{++_names[stem]}";
        return name;
    }

    [GeneratedRegex("[^A-Za-z0-9]+")]
    private static partial Regex NotInName();
}
