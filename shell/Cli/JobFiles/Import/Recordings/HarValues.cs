using System.Text.Json.Nodes;

namespace Hyperscale.Det.Shell.Cli.JobFiles.Import.Recordings;

/// <summary>Finds the values of a recording that came from earlier responses, and makes extracts of them.
/// </summary>
internal sealed class HarValues
{
    // A form can come from an older page, as after the back button.
    private const int PagesMax = 3;
    private const int NamedIdsMax = 3;

    private readonly ConvertedJob _job;
    private readonly SightingIndex _index;
    private readonly RecordedIds _ids;
    private readonly DrawnUuids _uuids;
    private readonly HashSet<string> _inWrittenPaths = [];
    private readonly RecordedExtracts _extracts = new();

    // The newest comes first.
    private readonly List<RecordedStep> _pages = [];

    // The source of each token that was sent; null if the user or the browser made it up.
    private readonly Dictionary<string, (Sighting Found, bool IsEncoded)?> _tokens = [];

    // These three are of the current request or message.
    private readonly Dictionary<string, string> _types = [];
    private readonly SortedSet<string> _doubtful = new(StringComparer.Ordinal);
    private (bool Changes, bool Removes, string Path) _act;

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
        (_ids, _uuids) = (new RecordedIds(_index), new DrawnUuids(job, _extracts));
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
        if (step.Filed is { } filed) SentValues.Replace(filed, formulaOf);
        foreach (var message in step.Messages) SentValues.ReplaceInMessage(message["webSocket"]!, formulaOf);
    }

    private void Take(RecordedStep step)
    {
        FollowDatedUrl(step);
        FindTypes(step);
        var isSocket = step.Exchange.First.IsWebSocket;
        _act = (step.MayChange, step.Removes, step.Exchange.First.Url!.Path);
        var request = step.Json["webSocket"] as JsonObject ?? step.Json;
        SentValues.Replace(request, sent => FindFormula(sent, step));
        if (step.Filed is { } filed) SentValues.Replace(filed, DoubtIfMade);
        AskIfInDoubt(step.Json);

        if (!isSocket) _ids.OnResponse(step, _index.Add(step));
        if (step.Page is not null) _pages.Insert(0, step);
        if (_pages.Count > PagesMax) _pages.RemoveAt(PagesMax);

        foreach (var message in step.Messages)
        {
            // Messages have no methods, and many number themselves with a field "id".
            var text = $"{message["webSocket"]!["send"]}";
            _act = (ValueShapes.TellsChange(text), ValueShapes.TellsRemoval(text), "");
            SentValues.ReplaceInMessage(message["webSocket"]!, sent => FindFormula(sent, step));
            AskIfInDoubt(message);
        }
    }

    // A file has no placeholders.
    private string? DoubtIfMade(SentValue sent)
    {
        var kind = ValueShapes.FindKind(sent.Name, sent.Owner, _act.Path);
        if (_ids.FindMade(sent, kind) is { Role: SightingRole.Id }) Doubt(sent);
        return null;
    }

    private void Doubt(SentValue sent)
    {
        var place = sent.Place == SentPlace.Path ? $"/{sent.Name}/{sent.Value}" : $"{sent.Name} {sent.Value}";
        _doubtful.Add(RawText.Shown(RawText.Mended(place.Trim())).Replace("${", "$ {", default));
    }

    private void AskIfInDoubt(JsonObject step)
    {
        if (_doubtful.Count == 0) return;

        var more = _doubtful.Count > NamedIdsMax ? $" and {_doubtful.Count - NamedIdsMax} more" : "";
        var named = string.Join(", ", _doubtful.Take(NamedIdsMax));
        RecordedStep.Ask(
            step, $"it writes with the recorded {named}{more}, and so may change what the job has not made");
        _doubtful.Clear();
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
        if (sent.Value == "") return null;

        var kind = sent.Place == SentPlace.Path
            ? ValueShapes.FindKind(sent.Name)
            : ValueShapes.FindKind(sent.Name, sent.Owner, _act.Path);
        if (_types.GetValueOrDefault(kind) is { } type && _ids.HasMade(sent.Value, type)) kind = type;

        var isUnseen = !_ids.WasSent(sent.Value) && !_index.MayHave(sent.Value);
        var drawn = _uuids.Find(sent.Value)
            ?? (isUnseen ? _uuids.Draw(sent, step, _inWrittenPaths.Contains(sent.Value)) : null);
        if (sent.Place != SentPlace.Word && !sent.IsInReferer) _ids.OnSent(sent.Value, kind);
        if (drawn is not null) return drawn;
        if (_extracts.Use(_ids.FindMade(sent, kind), sent, step) is { } made)
        {
            step.IsAboutOwn |= sent is { Place: SentPlace.Path or SentPlace.Query, IsInReferer: false };
            return made;
        }

        return sent.Place == SentPlace.Word ? null : FindOther(sent, kind, step);
    }

    /// <summary>For a value whose name and kind fit nothing that the job has made.</summary>
    private string? FindOther(SentValue sent, string kind, RecordedStep step)
    {
        var isField = sent.Place == SentPlace.Field;
        if (isField && _pages.Exists(page => page.Page!.Offers(sent.Name, sent.Value))) return null;

        var hidden = isField ? FindHidden(sent) : null;
        var isInRow = isField && _pages.Exists(page => page.Page!.HasInRow(sent.Name, sent.Value));
        var equal = _act.Changes && sent.Place != SentPlace.Path ? _ids.FindEqual(sent) : null;
        if (isInRow && equal is null) _ids.OnForeign(sent.Value, kind);
        if (isInRow) return FindId(sent, kind, equal ?? hidden, step);
        if (_ids.IsId(sent, kind)) return FindId(sent, kind, hidden ?? _ids.Find(sent.Value, kind), step);
        return _extracts.Use(equal ?? hidden ?? _ids.FindLinked(sent), sent, step)
            ?? FindToken(sent, step);
    }

    /// <summary>For an id that no write has answered with.</summary>
    private string? FindId(SentValue sent, string kind, Sighting? found, RecordedStep step)
    {
        var value = sent.Value;
        if (found is null && ValueShapes.IsToken(value)) found = FindTokenSource(value)?.Found;
        var isOwn = found is { IsInList: false } && !_ids.IsForeign(value, kind)
            && (!_act.Removes || found.Step.Writes || found.Step.IsAboutOwn);
        var mayChange = _act.Changes && !sent.IsInReferer;
        if ((isOwn || !mayChange) && _extracts.Use(found, sent, step) is { } name)
        {
            if (!isOwn && !sent.IsInReferer) OnForeign(sent, kind, step);
            return name;
        }

        // A browser makes up ids of its own, as for requests. No response has had those.
        var isOfItem = found is not null || sent.Place == SentPlace.Path || _ids.IsForeign(value, kind)
            || (ValueShapes.NamesOnlyId(sent.Name) && (ValueShapes.IsNumber(value) || _index.MayHave(value)));
        if (!isOfItem || sent.IsInReferer) return FindToken(sent, step);

        OnForeign(sent, kind, step);
        if (mayChange) Doubt(sent);
        return null;
    }

    private void OnForeign(SentValue sent, string kind, RecordedStep step)
    {
        _ids.OnForeign(sent.Value, kind);
        step.IsAboutOthers |= !step.Writes;
    }

    private Sighting? FindHidden(SentValue sent) =>
        _pages.Find(step => step.Page!.FindHidden(sent.Name, sent.Value) is not null) is { } found
            ? found.Page!.Describe(sent.Name, sent.Value, found)
            : null;

    private string? FindToken(SentValue sent, RecordedStep step)
    {
        if (!ValueShapes.IsToken(sent.Value)) return null;

        // Pages have many URLs, so only the answer to a write is a source of one.
        if (ValueShapes.IsUrl(sent.Value))
        {
            var answered = _index.List(sent.Value).FirstOrDefault(one => one.Step.Writes && !one.IsInList);
            return _extracts.Use(answered, sent, step);
        }

        var isFirst = !_tokens.ContainsKey(sent.Value);
        if (FindTokenSource(sent.Value) is var (found, isEncoded)
            && _extracts.Use(found, sent, step) is { } name)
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
}
