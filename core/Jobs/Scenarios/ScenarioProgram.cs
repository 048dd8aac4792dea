using System.Collections.Immutable;
using Hyperscale.Det.Jobs.Scenarios.Formulas;
using Hyperscale.Det.Jobs.Scenarios.Http;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Jobs.Scenarios;

/// <summary>A scenario in which every value has a number, so that users need not look names up.</summary>
public sealed class ScenarioProgram
{
    private readonly SortedMap<string, int> _slots = [];
    private readonly SortedMap<string, TypedValue> _constants = [];
    private readonly List<(string Name, Formula? Formula)> _bySlot = [];
    private readonly SortedKeys<string> _extracted = [];
    private readonly IReadOnlyList<ValueLane> _lanes;

    /// <param name="lanes">Its shares of values that other workflows use too.</param>
    /// <param name="salt">Another one gives other random values.</param>
    public ScenarioProgram(ScenarioSpec scenario, IReadOnlyList<ValueLane>? lanes = null, ulong salt = 0)
    {
        (Scenario, _lanes, Seed) = (scenario, lanes ?? [], (ulong)scenario.Seed ^ salt);
        Scope = new ValueScope(scenario);
        Hosts = new NamedHosts(
            scenario.Steps.Select(step => FillServer(step.Request.Url)),
            scenario.Steps.SelectMany(step => step.Request.AssetHosts ?? []));
        // What a step extracts replaces the variable of that name.
        _extracted.UnionWith(scenario.Steps.SelectMany(step => step.Extracts).Select(one => one.Variable));
        foreach (var variable in scenario.Variables)
            if (variable.Source.Fixed is { } value && !IsExtracted(variable.Name))
                _constants.Add(variable.Name, new(value, variable.Source.Kind));
        Drawn = [.. scenario.Variables
            .Where(one => !_constants.ContainsKey(one.Name) && one.Source is not VariableSource.Computed)
            .Select(one => (SlotOf(one.Name), one, LaneOf(one.Name), scenario.IsPerUser(one.Name)))];
        GroupNames = [.. scenario.GroupNames];
        IsBrowser = scenario.Steps.Any(step => step.Request is not { Click: null, AssetHosts: null });
        Steps = [.. scenario.Steps.Select(step => new ProgramStep(step, this))];
        (User, Run) = (Find("vu"), Find("run"));
        (Status, Round) = (Find(Formula.Status), Find(Formula.Round));
        Tables = [.. scenario.Data.Select(TableOf)];
        SetupCount = scenario.Steps.Count(step => step.IsSetup);
        OfRun = [.. _slots.Where(slot => Scope.FormulaOf(slot.Key) is null
            && !scenario.IsPerUser(slot.Key.Split('.')[0])).Select(slot => slot.Value)];
        FromSecrets = [.. _slots.Where(slot => slot.Key != Formula.Body && IsFromSecret(slot.Key))
            .Select(slot => slot.Value)];
        HasLoops = scenario.Steps.Any(step => step.Loops.Count > 0);
        LooksAhead = HasLoops || Steps.Any(step => step.ComputesFromResponses
            || step is { DependsOnResponses: true, Step.Condition: not null });
        CleansUp = scenario.Steps.Any(step => step.Always);
        Choices = [.. scenario.Steps.Select(step => step.Branch).OfType<StepBranch>()
            .DistinctBy(branch => branch.Choice).Select(branch => branch.Weights)];
    }

    public ScenarioSpec Scenario { get; }

    /// <summary>All its random values follow from this and from the number of a run.</summary>
    public ulong Seed { get; }

    public ImmutableArray<ProgramStep> Steps { get; }

    /// <summary>So many of the first <see cref="Steps"/> are each user's setup.</summary>
    public int SetupCount { get; }

    /// <summary>The columns that texts use, of each data file.</summary>
    public ImmutableArray<ProgramTable> Tables { get; }

    /// <summary>How many values a run has.</summary>
    public int ValueCount => _slots.Count;

    public NamedHosts Hosts { get; }

    internal ValueScope Scope { get; }

    /// <inheritdoc cref="ScenarioSpec.GroupNames"/>
    internal ImmutableArray<string> GroupNames { get; }

    /// <summary>Whether its users ask as browsers do.</summary>
    public bool IsBrowser { get; }

    internal bool HasLoops { get; }

    /// <summary>Whether a response can be wrong because of the steps that follow it.</summary>
    internal bool LooksAhead { get; }

    /// <summary>Whether a step is also sent after a failure.</summary>
    internal bool CleansUp { get; }

    /// <summary>The values that are computed from a secret.</summary>
    internal ImmutableArray<int> FromSecrets { get; }

    /// <summary>The number of <c>${vu}</c>; null if no text names it.</summary>
    internal int? User { get; }

    /// <summary>The same for <c>${run}</c>.</summary>
    internal int? Run { get; }

    /// <summary>The same for <see cref="Formula.Status"/>.</summary>
    internal int? Status { get; }

    /// <summary>The same for <see cref="Formula.Round"/>.</summary>
    internal int? Round { get; }

    /// <summary>The variables that each run draws, or each user.</summary>
    internal ImmutableArray<(int Slot, VariableSpec Variable, ValueLane? Lane, bool IsPerUser)> Drawn { get; }

    /// <summary>The values that last for one run only.</summary>
    internal ImmutableArray<int> OfRun { get; }

    /// <summary>The weights of each choice between lists of steps.</summary>
    internal ImmutableArray<IReadOnlyList<int>> Choices { get; }

    /// <summary>The values of a run by their names, without constants.</summary>
    public IEnumerable<(string Name, string Value)> Named(IReadOnlyList<string> values) =>
        _slots.Select(slot => (slot.Key, values[slot.Value]));

    /// <summary>What a run has extracted, and from where.</summary>
    public IEnumerable<(ResponseSource Source, string Value)> Extracted(IReadOnlyList<string> values) =>
        Steps.SelectMany(step => step.Extracts).Select(one => (one.Extract.Source, values[one.Slot]));

    /// <summary>The variables that are the same in every run.</summary>
    public IEnumerable<(string Name, string Value)> Constants =>
        _constants.Select(constant => (constant.Key, constant.Value.Text));

    /// <summary>What a value is called, and how it is computed, if it is.</summary>
    internal (string Name, Formula? Formula) At(int slot) => _bySlot[slot];

    internal bool IsExtracted(string name) => _extracted.Contains(name);

    internal bool IsFromResponse(string name) => name == Formula.Status || IsExtracted(name);

    /// <summary>Whether a run has the value only after a step has extracted it.</summary>
    internal bool IsOnlyExtracted(string name) =>
        IsExtracted(name) && Scenario.Variables.All(variable => variable.Name != name);

    /// <summary>The numbers of the values in these texts that are computed.</summary>
    internal ImmutableArray<int> ComputedIn(IEnumerable<TextTemplate?> texts) =>
    [
        .. texts.SelectMany(text => text?.Names ?? []).Distinct()
            .Where(name => name == Formula.Body || Scope.FormulaOf(name) is not null).Select(SlotOf),
    ];

    /// <summary>The template with constants filled in and a number for each other name.</summary>
    internal SlotText Prepare(TextTemplate template) => new(
    [
        .. template.Parts.Select(part =>
            part.IsName ? Prepare(part.Text) : new SlotPart(part.Text, -1, IsValue: false)),
    ]);

    /// <summary>In an object, a text that is one call of <c>json</c> loses its quotes.</summary>
    internal SlotText Prepare(RequestBody.Text body)
    {
        var parts = Prepare(body.Value).Parts.ToArray();
        for (var i = 1; body.IsObject && i < parts.Length - 1; i++)
        {
            if (parts[i].Slot < 0 || (At(parts[i].Slot).Formula as Formula.Call)?.Function != Function.Json
                || parts[i - 1] is not { IsValue: false, Text: [.., ':' or '[' or ',', '"'] before }
                || parts[i + 1] is not { IsValue: false, Text: ['"', not ':', ..] after }) continue;
            parts[i - 1] = parts[i - 1] with { Text = before[..^1] };
            parts[i + 1] = parts[i + 1] with { Text = after[1..] };
        }

        return new([.. parts]);
    }

    internal SlotPart Prepare(string name) => _constants.TryGetValue(name, out var value)
        ? new SlotPart(value.Text, -1, IsValue: true) { Kind = value.Kind }
        : new SlotPart(null, SlotOf(name), IsValue: true);

    internal int SlotOf(string name)
    {
        if (_slots.TryGetValue(name, out var slot)) return slot;
        _slots.Add(name, _slots.Count);
        _bySlot.Add((name, Scope.FormulaOf(name)));
        return _slots.Count - 1;
    }

    /// <summary>The placeholders and all values that they are made of, each once.</summary>
    internal List<string> ListSources(IEnumerable<string> placeholders)
    {
        return Scope.Behind(placeholders, SourcesOf);

        // A body is made of its texts, and an item comes from its list.
        IEnumerable<string> SourcesOf(string value) => Scenario.Steps
            .SelectMany(step => value == Formula.Body
                ? step.Request.Body?.Texts ?? []
                : step.Loops.Where(loop => loop.Item == value).Select(loop => loop.ForEach))
            .SelectMany(text => text?.Names ?? []);
    }

    // The start of the URL, up to its path or to a value that only a run has.
    private string FillServer(TextTemplate url)
    {
        var start = "";
        foreach (var part in url.Parts)
        {
            if (UrlPath.StartIn(start) >= 0) break;
            var text = part.IsName ? Scope.ConstantOf(part.Text, withSecrets: true)?.Text : part.Text;
            if (text is null) break;
            start += text;
        }

        return start;
    }

    private bool IsFromSecret(string name) =>
        ListSources([name]).Skip(1).Any(one => Scope.SourceOf(one) is VariableSource.Secret);

    private int? Find(string name) => _slots.TryGetValue(name, out var slot) ? slot : null;

    private ValueLane? LaneOf(string name) => _lanes.FirstOrDefault(lane => lane.Name == name);

    private ProgramTable TableOf(DataSpec data)
    {
        var start = $"{data.Name}.";
        return new ProgramTable(data,
        [
            .. _slots.Where(slot => slot.Key.StartsWith(start, StringComparison.Ordinal))
                .Select(slot => (slot.Key[start.Length..], slot.Value)),
        ],
        LaneOf(data.Name),
        Scenario.IsPerUser(data.Name));
    }
}

/// <summary>A step with its texts prepared.</summary>
public sealed class ProgramStep
{
    private readonly ImmutableArray<SlotPart> _parts;

    internal ProgramStep(StepSpec step, ScenarioProgram program)
    {
        Step = step;
        var scope = program.Scope;
        // Columns that only a condition or a formula names are read too.
        foreach (var name in scope.Behind(step.Placeholders)) program.Prepare(name);
        Loops = [.. step.Loops.Select(loop => new ProgramLoop(loop, program))];
        DependsOnResponses =
            Loops.Length > 0 || scope.Behind(step.Condition?.Names ?? []).Exists(program.IsFromResponse);
        Sent = ComputedSlots.Of(step.SentTexts, program);
        Judging = ComputedSlots.Of(step.RuleTexts, program);
        ComputesFromResponses = step.Request.Click is not null
            || scope.Behind(Sent.AtOnce.Select(slot => program.At(slot).Name)).Exists(IsTold);
        Pauses = [.. scope.Behind(step.Think?.Value?.Names ?? []).Where(IsTold).Select(program.SlotOf)];
        Renewed = step.Repeat > 1 ? ProgramLoop.RenewedBy([step], step.Loops.Count, program) : [];
        Checks = [.. step.Checks.Select(check => new PreparedCheck(check, program))];
        Extracts = [.. step.Extracts.Select(extract => new PreparedExtract(extract, program))];
        Request = PreparedRequest.Of(step.Request, program);
        Messages = [.. (step.WebSocket?.Sends ?? []).Select(program.Prepare)];
        Awaited = (step.WebSocket?.Awaits ?? step.Stream?.Until) is { } test
            ? new PreparedCheck(new CheckSpec("await", test), program)
            : null;
        var sent = scope.Behind(step.SentTexts.SelectMany(text => text.Names));
        Needs = [.. scope.Behind(step.Texts.SelectMany(text => text.Names)).Where(program.IsOnlyExtracted)
            .Select(name => (program.SlotOf(name), sent.Contains(name),
                $"step '{step.Name}' used ${{{name}}} empty, because that "
                    + (Loops.IsEmpty ? "iteration" : "iteration or round")
                    + " had skipped the step that extracts it"))];
        _parts = [.. step.SentTexts.Concat(step.RuleTexts).Where(text => text.HasNames)
            .SelectMany(text => program.Prepare(text).Parts)];
        NeedsBody = ResponseSyntax.NeedsBody(step);
        IsParallel = step.IsParallel;
        KeepsPage = !IsParallel && MayClickAfter(step, program.Scenario.Steps);
        Role = BrowserHeaders.FindRole(step, KeepsPage, program.IsBrowser);
        PageRow = step.PageName is { } row ? program.GroupNames.IndexOf(row) : null;
        Segments = [.. SegmentsIn(Request.Url.Parts).Except(Sent.FromBody)];
        Unquoted = [.. UnquotedIn(Request.Body?.Parts ?? [])];

        bool IsTold(string name) => program.IsFromResponse(name) || step.Loops.Any(loop => loop.Item == name);
    }

    public StepSpec Step { get; }

    public PreparedRequest Request { get; }

    /// <summary>The texts that the step sends over a WebSocket.</summary>
    public ImmutableArray<SlotText> Messages { get; }

    public RequestRole Role { get; }

    /// <summary>Whether anything in the response's body matters.</summary>
    public bool NeedsBody { get; }

    /// <summary>Whether its body matters if it is HTML.</summary>
    public bool NeedsPage => KeepsPage || Step.Request.AssetHosts is not null;

    /// <summary>Whether a later step may click in its response.</summary>
    internal bool KeepsPage { get; }

    internal bool IsParallel { get; }

    /// <summary>The number of its <see cref="StepSpec.PageName"/> among the groups.</summary>
    internal int? PageRow { get; }

    /// <summary>Whether its own rules can refuse a response with a status of 200 to 299.</summary>
    internal bool HasRules =>
        Checks.Length + Extracts.Length + Step.Request.Expect.Count > 0 || Step.Stream is not null
        || Step.Think?.Value is not null;

    /// <summary>Whether a value needs the body of its request, as the host has written it.</summary>
    public bool SignsBody => Sent.FromBody.Length + Judging.FromBody.Length > 0;

    /// <summary>Why its texts cannot be filled with these values; null if they can.</summary>
    internal string? CheckLength(SlotValues values)
    {
        var length = 0L;
        foreach (var part in _parts) length += (part.Text ?? values[part.Slot]).Length;
        return length > JobLimits.FilledLengthMax ? "the step has more than 32 MiB with its values" : null;
    }

    /// <summary>Why its binary messages cannot be sent with these values; null if they can.</summary>
    internal string? CheckMessages(IReadOnlyList<string> values)
    {
        if (Step.WebSocket is not { IsEncoded: true } socket) return null;

        foreach (var message in Messages)
            if (socket.Decode(message.Fill(values)) is null)
                return "a message is not written as its binary says";
        return null;
    }

    /// <summary>What it computes for its request.</summary>
    internal ComputedSlots Sent { get; }

    /// <summary>What it computes for its checks and extracts.</summary>
    internal ComputedSlots Judging { get; }

    /// <summary>Whether a response or the item of a list can make its request impossible.</summary>
    internal bool ComputesFromResponses { get; }

    /// <summary>The values of responses that its think time uses.</summary>
    internal ImmutableArray<int> Pauses { get; }

    internal ImmutableArray<ProgramLoop> Loops { get; }

    /// <summary>The UUIDs that it draws anew for each of its repeats.</summary>
    internal ImmutableArray<int> Renewed { get; }

    /// <summary>The values that stand for a member's value in the JSON of its body.</summary>
    internal ImmutableArray<int> Unquoted { get; }

    /// <summary>Whether its condition looks at a value that a step extracts.</summary>
    internal bool DependsOnResponses { get; }

    /// <summary>The extracted values that it uses, each with the note for when it is missing.</summary>
    internal ImmutableArray<(int Slot, bool IsSent, string Note)> Needs { get; }

    /// <summary>The values that each make a whole segment of its URL's path.</summary>
    internal ImmutableArray<int> Segments { get; }

    /// <summary>Which message of a WebSocket, or which event, the step waits for.</summary>
    internal PreparedCheck? Awaited { get; }

    internal ImmutableArray<PreparedCheck> Checks { get; }

    internal ImmutableArray<PreparedExtract> Extracts { get; }

    // In a loop, an earlier step comes again.
    private static bool MayClickAfter(StepSpec step, IReadOnlyList<StepSpec> steps)
    {
        var isInLoop = step.Repeat > 1 || step.Loops.Any(loop => loop.HasRounds);
        var later = isInLoop ? steps : steps.SkipWhile(other => !ReferenceEquals(other, step)).Skip(1);
        return later.Any(other => other.Request.Click is not null && other.IsSetup == step.IsSetup);
    }

    private static IEnumerable<int> UnquotedIn(ImmutableArray<SlotPart> body) => body.Zip(body.Skip(1))
        .Where(pair => pair.Second.Slot >= 0 && pair.First.Text?.TrimEnd() is [.., not ':', '"', ':'])
        .Select(pair => pair.Second.Slot);

    private static IEnumerable<int> SegmentsIn(ImmutableArray<SlotPart> url) => url.Index()
        .TakeWhile(part => part.Item.IsValue || !part.Item.Text!.Contains('?', StringComparison.Ordinal))
        .Where(part => part is { Index: > 0, Item.Slot: >= 0 } && url[part.Index - 1].Text is [.., '/']
            && (part.Index == url.Length - 1 || url[part.Index + 1].Text is ['/' or '?', ..]))
        .Select(part => part.Item.Slot);
}

/// <summary>The numbers of computed values: those that need the body of the request, and the others.
/// </summary>
internal sealed record ComputedSlots(ImmutableArray<int> AtOnce, ImmutableArray<int> FromBody)
{
    public static ComputedSlots Of(IEnumerable<TextTemplate> texts, ScenarioProgram program)
    {
        var slots = program.ComputedIn(texts)
            .ToLookup(slot => program.Scope.Behind([program.At(slot).Name]).Contains(Formula.Body));
        return new([.. slots[false]], [.. slots[true]]);
    }
}

/// <summary>A data file, and which of its columns has which number.</summary>
/// <param name="Lane">Null unless other workflows draw unique rows from it too.</param>
/// <param name="IsPerUser">Whether each user has one row for all its runs.</param>
public sealed record ProgramTable(
    DataSpec Data, ImmutableArray<(string Column, int Slot)> Columns, ValueLane? Lane,
    bool IsPerUser = false);

/// <summary>The texts of a request.</summary>
/// <param name="Body">Of a text body.</param>
/// <param name="Fields">Of a form, or the texts of a multipart form.</param>
public sealed record PreparedRequest(
    SlotText Url,
    ImmutableArray<(string Name, SlotText Value)> Headers,
    SlotText? Auth,
    SlotText? Body,
    ImmutableArray<(string Name, SlotText Value)> Fields,
    SlotText? Click)
{
    internal static PreparedRequest Of(RequestSpec request, ScenarioProgram program) => new(
        program.Prepare(request.Url),
        [.. request.Headers.Select(header => (header.Name, program.Prepare(header.Value)))],
        request.Auth is { } auth ? program.Prepare(auth.Value) : null,
        request.Body is RequestBody.Text text ? program.Prepare(text) : null,
        request.Body switch
        {
            RequestBody.Form form => [.. form.Fields.Select(f => (f.Name, program.Prepare(f.Value)))],
            RequestBody.Multipart multipart =>
                [.. multipart.Parts.Where(part => part.Text is not null)
                    .Select(part => (part.Name, program.Prepare(part.Text!)))],
            _ => [],
        },
        request.Click is { } click ? program.Prepare(click) : null);
}
