using Hyperscale.Det.Jobs.JobFile.Json;
using Hyperscale.Det.Jobs.Scenarios;
using Hyperscale.Det.Jobs.Scenarios.Formulas;

namespace Hyperscale.Det.Jobs.JobFile;

/// <summary>Reads lists of steps. Those of a <c>choose</c> or a loop become steps of the list that it is in,
/// each with its <see cref="StepBranch"/> or <see cref="StepLoop"/>.</summary>
internal sealed class StepListReader(StepReader reader, TemplateReader texts)
{
    private const int LoopsMax = 2;
    private const int GroupsMax = 4;

    private int _choices;
    private int _loops;
    private int _count;

    // How many of the groups around the current step have rounds.
    private int _loopDepth;

    /// <summary>The steps of each user's setup. They are read before the others.</summary>
    public List<StepSpec> ReadSetup(JsonValue list)
    {
        var steps = ReadAll(list).Select(step => step with { IsSetup = true }).ToList();
        if (steps.Exists(step => step.Always)) list.Fault("has a step with always; move that to steps");
        RefuseTimedGroups(list, steps);
        // A WebSocket closes at the end of the setup, as it does at the end of a run.
        reader.HasWebSocket = false;
        return steps;
    }

    public List<StepSpec> ReadAll(JsonValue list)
    {
        var steps = Read(list, depth: 0, isChosen: false);
        foreach (var step in steps.Where(one => one.Repeat == 1 && !one.Loops.Any(loop => loop.HasRounds)))
            if (texts.Uses(step.Placeholders, Formula.Round))
                list.Note($"has step '{step.Name}' outside of a loop, where {Formula.Round} is always 1");
        PageReader.CheckFirstStep(list, steps);
        _count += steps.Count;
        if (_count > JobLimits.StepsMax)
            list.Unreadable($"makes {_count} steps with those in setup and choose; at most "
                + $"{JobLimits.StepsMax} are allowed");
        return steps;
    }

    /// <summary>For steps that are not load.</summary>
    public static void RefuseTimedGroups(JsonValue list, IEnumerable<StepSpec> steps)
    {
        if (steps.SelectMany(step => step.Loops).FirstOrDefault(loop => loop.Name is not null) is { } group)
            list.Fault(
                $"has the group '{group.Name}', but only groups of the load are timed; remove its name");
    }

    /// <summary>Each group, and each page with its assets, has a row in the result.</summary>
    public static void CheckRows(JsonValue at, ScenarioSpec scenario)
    {
        var rows = scenario.GroupNames.Count();
        if (rows > JobLimits.StepsMax)
            at.Unreadable($"has {rows} named groups and steps with assets; at most {JobLimits.StepsMax} are "
                + "allowed");

        var checks = scenario.Steps.Sum(step => step.Checks.Count);
        if (checks > JobLimits.ChecksMax)
            at.Unreadable($"has {checks} checks; at most {JobLimits.ChecksMax} are allowed");
        var names = scenario.Steps.SelectMany(step => step.Loops.Select(loop => loop.Name).Append(step.Name));
        foreach (var step in scenario.Steps)
            if (step.PageName is { } row && (row.Length > JobLimits.NameLengthMax || names.Contains(row)))
                at.Unreadable($"needs the name {FoundText.Quoted(row)} for the whole time of a page, but "
                    + "that is taken or too long; rename the step");
    }

    private List<StepSpec> Read(JsonValue? list, int depth, bool isChosen)
    {
        var steps = new List<StepSpec>();
        foreach (var item in list?.Items("requests in order") ?? [])
        {
            if (item.Fields() is not { } fields) continue;
            if (fields.Find("choose") is not { } choose) steps.AddRange(Repeated(fields, depth));
            else if (isChosen) choose.Unreadable("is inside another choose; use one choose with more lists");
            else if (depth > 0) choose.Unreadable("is inside a loop or a group; move that into its lists");
            else steps.AddRange(Choice(fields, choose));
        }

        return steps;
    }

    private List<StepSpec> Repeated(JsonFields fields, int depth)
    {
        var (each, until, inner) = (fields.Find("forEach"), fields.Find("until"), fields.Find("steps"));
        if (each is null) fields.Find("as")?.Fault("needs forEach; add it, or remove as");
        if ((each ?? until) is null)
            fields.Find("maxRounds")?.Unreadable("needs forEach or until; add one of them");

        var (repeat, condition, name) =
            inner is null ? default : (fields.Find("repeat"), fields.Find("if"), fields.Find("name"));
        var parallel = FindParallel(fields);
        if (reader.IsInParallel) name?.Fault("times a group within parallel steps; name the parallel group");
        if ((each ?? until ?? repeat ?? condition ?? parallel ?? name) is not { } at)
        {
            if (inner is null) return [reader.Read(fields)];
            if (fields.Find("parallel") is null)
                inner.Value.Unreadable("needs name, parallel, if, repeat, forEach or until; add one of them");
            Check(fields, inner.Value, depth);
            return fields.Find("parallel") is null ? [] : Read(inner, depth + 1, isChosen: false);
        }

        var rounds = (each ?? until ?? repeat) is null ? 0 : 1;
        _loopDepth += rounds;
        Check(fields, at, depth);
        var loop = fields.Plain(new StepLoop(_loops++)
        {
            ForEach = each is null ? null : List(at),
            Repeat = repeat?.Integer(),
            Name = name is { } named ? reader.Names.Read(named) : null,
        });
        if (loop.Item is { } item)
        {
            if (texts.Has(item) || !JobValues.IsName(item))
                at.Fault($"cannot call its item {FoundText.Quoted(item)}; give it a free name with as");
            texts.Know(item);
        }

        if (condition is { } asked) loop = loop with { Condition = reader.Condition(asked) };
        var steps = ReadInside(fields, loop, depth);
        if (loop.Item is { } over) texts.Forget(over);
        else if (until is not null) loop = loop with { Until = reader.Condition(at) };
        if (_loopDepth > LoopsMax) loop = loop with { Repeat = null };
        _loopDepth -= rounds;
        return [.. steps.Select(step => step with { Loops = [loop, .. step.Loops] })];
    }

    private JsonValue? FindParallel(JsonFields fields)
    {
        var parallel = fields.Find("parallel") is { } at && at.Flag() == true ? at : (JsonValue?)null;
        if (reader.IsInParallel || parallel is not null) PageReader.CheckParallel(fields);
        if ((fields.Find("steps") ?? fields.Find("forEach") ?? fields.Find("repeat")) is null)
            parallel?.Fault("needs steps, forEach or repeat; add one of them");
        return parallel;
    }

    private List<StepSpec> ReadInside(JsonFields fields, StepLoop loop, int depth)
    {
        var (wasInParallel, known) = (reader.IsInParallel, loop.Parallel ? texts.ListKnown() : []);
        reader.IsInParallel |= loop.Parallel;
        var steps = fields.Find("steps") is { } inner
            ? Read(inner, depth + 1, isChosen: false)
            : [reader.Read(fields)];
        reader.IsInParallel = wasInParallel;
        if (loop.Parallel && fields.Find("parallel") is { } at)
            PageReader.CheckParallelSteps(at, steps, loop, texts, known);
        return steps;
    }

    private void Check(JsonFields group, JsonValue at, int depth)
    {
        if (group.Find("forEach") is not null)
            group.Find("until")?.Fault("does not go with forEach; put one loop into the other's steps");
        if (_loopDepth > LoopsMax) at.Unreadable($"is inside {LoopsMax} other loops; at most one is allowed");
        else if (depth == GroupsMax) at.Unreadable($"is inside {GroupsMax} other groups; join some with and");
        if (group.Find("steps") is null) return;
        if ((group.Find("forEach") ?? group.Find("until")) is not null)
            group.Find("repeat")?.Fault("does not go with another loop; put one loop into the other's steps");
        foreach (var (name, value) in group.InOrder)
            if (!StepGroup.Declared.Has(name)) value.Fault("belongs to a single step; move it there");
    }

    private TextTemplate List(JsonValue at)
    {
        var written = at.IsList ? at.Json() : at.Trimmed();
        if (written is null || texts.Of(at, written) is not { } list) return TextTemplate.Literal("");
        texts.RefuseBody(at, list.Names);
        if (list.HasNames ? list.Parts.Length > 1 : ValueParts.ItemsOf(list.Written) is null)
            at.Refuse("one placeholder such as ${ids}, or a list without placeholders");
        return list;
    }

    private List<StepSpec> Choice(JsonFields step, JsonValue choose)
    {
        foreach (var (name, value) in step.InOrder)
            if (name != "choose") value.Fault("does not belong to choose; move it to the steps in its lists");
        var lists = choose.Items("""lists such as { "weight": 70, "steps": [...] }""")
            .Select(list => list.Fields()).OfType<JsonFields>().ToList();
        var weights = lists.Select(list => list.Require("weight")?.Integer() ?? 1).ToList();
        var steps = new List<StepSpec>();
        var (hadWebSocket, isEmpty) = (reader.HasWebSocket, lists.Count > 0);
        var hasWebSocket = hadWebSocket;
        foreach (var (index, list) in lists.Index())
        {
            var branch = new StepBranch(_choices, index, weights);
            // No run takes two of the lists.
            reader.HasWebSocket = hadWebSocket;
            steps.AddRange(
                Read(list.Require("steps"), 0, isChosen: true).Select(one => one with { Branch = branch }));
            hasWebSocket |= reader.HasWebSocket;
            isEmpty &= list.Find("steps") is { IsEmptyList: true } || weights[index] == 0;
        }

        if (isEmpty) choose.Unreadable("never sends a step; give a list with steps a weight above 0");
        (reader.HasWebSocket, _choices) = (hasWebSocket, _choices + 1);
        return steps;
    }
}
