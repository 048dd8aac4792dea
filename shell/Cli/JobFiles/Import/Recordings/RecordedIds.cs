using System.Text.RegularExpressions;

namespace Hyperscale.Det.Shell.Cli.JobFiles.Import.Recordings;

/// <summary>Decides where an id of a recording comes from, so that a job changes only what it has made.
/// </summary>
/// <remarks>Small ids are equal by chance, so each has a kind of item, from the names around it.</remarks>
internal sealed class RecordedIds(SightingIndex index)
{
    // What writes have answered with, the oldest first.
    private readonly Dictionary<string, List<Sighting>> _made = [];

    // The kinds under which a request has sent an id of an item that was there before.
    private readonly Dictionary<string, HashSet<string>> _foreign = [];

    private readonly HashSet<string> _sent = [];
    private readonly HashSet<(string Value, string Kind)> _sentByStep = [];

    /// <summary>The current step sends this value.</summary>
    public void OnSent(string value, string kind)
    {
        _sent.Add(value);
        _sentByStep.Add((value, kind));
    }

    public bool WasSent(string value) => _sent.Contains(value);

    public bool HasMade(string value, string kind) =>
        _made.GetValueOrDefault(value)?.Exists(made => made.Kind == kind) == true;

    /// <summary>The current step has got its response.</summary>
    public void OnResponse(RecordedStep step, List<Sighting> found)
    {
        var echoed = _sentByStep.ToLookup(sent => sent.Value, sent => sent.Kind);
        _sentByStep.Clear();
        if (!step.Writes) return;

        foreach (var sighting in found.Where(one => one is { IsInList: false, Source: not null }))
        {
            var (value, kind) = (sighting.Value, sighting.Kind);
            var isNew = sighting.Role == SightingRole.Name
                ? !_sent.Contains(value)
                : sighting.Role == SightingRole.Id && !IsForeign(value, kind)
                    && !echoed[value].Any(other => ValueShapes.AreAlike(kind, other, value));
            if (isNew) AddMade(sighting);
        }
    }

    /// <summary>The write that has made the item; null if none has.</summary>
    public Sighting? FindMade(SentValue sent, string kind) =>
        _made.GetValueOrDefault(sent.Value)?.Find(made => made.Role == SightingRole.Name
            ? sent.Place == SentPlace.Path || ValueShapes.NamesFile(sent.Name)
            : ValueShapes.IsRare(sent.Value)
                || (IsId(sent, kind) && ValueShapes.AreAlike(kind, made.Kind, sent.Value)));

    /// <summary>For a write with a value whose name tells nothing. One digit is too often equal by chance.
    /// </summary>
    public Sighting? FindEqual(SentValue sent) => sent.Value.Length > 1 || sent.IsBare
        ? _made.GetValueOrDefault(sent.Value)?.Find(made => made.Role == SightingRole.Id)
        : null;

    /// <summary>Whether the value stands for an item in this place.</summary>
    public bool IsId(SentValue sent, string kind)
    {
        if (ValueShapes.IsFixedName(sent)) return false;

        var ids = index.List(sent.Value).Where(sighting => sighting.Role == SightingRole.Id);
        return sent.Place switch
        {
            SentPlace.Word => false,
            SentPlace.Header => ValueShapes.NamesOnlyId(sent.Name) && IsOfKind(kind),
            SentPlace.Path => ValueShapes.LooksLikeId(sent.Value) || IsOfKind(kind),
            SentPlace.Query or SentPlace.Field or SentPlace.Member =>
                ValueShapes.NamesId(sent.Name) || IsOfKind(ValueShapes.FindKind(sent.Name))
                || ((sent.IsBare || ValueShapes.IsRare(sent.Value)) && ids.Any()),
        };

        bool IsOfKind(string named) => named != "" && ids.Any(id => id.Kind == named);
    }

    /// <summary>The best place of an id; null without one.</summary>
    public Sighting? Find(string value, string kind)
    {
        var ids = index.List(value).Where(sighting => sighting.Role == SightingRole.Id).ToList();
        var alike = ids.FindAll(id => ValueShapes.AreAlike(kind, id.Kind, value));
        // A field can name the role of an item, as parentId does.
        if (alike.Count == 0 && value.Length > 1)
            alike = [.. _made.GetValueOrDefault(value) ?? [], .. ids];
        return alike.Find(id => !id.IsInList) ?? alike.FirstOrDefault();
    }

    /// <summary>For a query such as <c>p=7</c>, whose name tells nothing. It has the id of a response that
    /// links to it.</summary>
    public Sighting? FindLinked(SentValue sent) =>
        sent.Place != SentPlace.Query || !ValueShapes.IsNumber(sent.Value)
            ? null
            : index.List(sent.Value).FirstOrDefault(id => id is { Role: SightingRole.Id, IsInList: false }
                && !IsForeign(id.Value, id.Kind)
                && Regex.IsMatch(id.Step.Exchange.Last.Body, $@"\?{Regex.Escape(sent.Name)}={id.Value}\b"));

    /// <summary>A request has named an item that the job does not make. Responses that repeat its id later
    /// are no better source.</summary>
    public void OnForeign(string value, string kind)
    {
        _foreign.TryAdd(value, []);
        _foreign[value].Add(kind);
    }

    public bool IsForeign(string value, string kind) =>
        _foreign.GetValueOrDefault(value)?.Any(other => ValueShapes.AreAlike(kind, other, value)) == true;

    private void AddMade(Sighting made)
    {
        _made.TryAdd(made.Value, []);
        // A database can give the id of a deleted item to the next one.
        var path = made.Step.Exchange.First.Url!.Path;
        _made[made.Value].RemoveAll(earlier => earlier.Step != made.Step && earlier.Kind == made.Kind
            && earlier.Step.Exchange.First.Url!.Path == path);
        _made[made.Value].Add(made);
    }
}
