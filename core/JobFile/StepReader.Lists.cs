using Hyperscale.Det.JobFile.Json;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Scenarios;

namespace Hyperscale.Det.JobFile;

/// <summary>Reads lists of steps. The lists of a <c>choose</c> become steps of the list that it is in, each
/// with its <see cref="StepBranch"/>.</summary>
internal sealed partial class StepReader
{
    private int _choices;
    private int _count;

    /// <summary>The steps of each user's setup. They are read before the others.</summary>
    public List<StepSpec> ReadSetup(JsonValue list)
    {
        var steps = ReadAll(list).Select(step => step with { IsSetup = true }).ToList();
        // A WebSocket closes at the end of the setup, as it does at the end of a run.
        _hasWebSocket = false;
        return steps;
    }

    public List<StepSpec> ReadAll(JsonValue list)
    {
        var steps = new List<StepSpec>();
        foreach (var item in list.Items("requests in order"))
        {
            if (item.Fields() is not { } fields) continue;
            if (fields.Find("choose") is { } choose) steps.AddRange(Choice(fields, choose));
            else steps.Add(Read(fields));
        }

        _count += steps.Count;
        if (_count > JobLimits.StepsMax)
            list.Unreadable($"makes {_count} steps with those in setup and choose; at most "
                + $"{JobLimits.StepsMax} are allowed");
        return steps;
    }

    private List<StepSpec> Choice(JsonFields step, JsonValue choose)
    {
        foreach (var (name, value) in step.InOrder)
            if (name != "choose") value.Fault("does not belong to choose; move it to the steps in its lists");
        var lists = choose.Items("""lists such as { "weight": 70, "steps": [...] }""")
            .Select(list => list.Fields()).OfType<JsonFields>().ToList();
        var weights = lists.Select(list =>
            list.Require("weight")?.Integer() ?? 1).ToList();
        var steps = new List<StepSpec>();
        var (hadWebSocket, isEmpty) = (_hasWebSocket, lists.Count > 0);
        var hasWebSocket = hadWebSocket;
        foreach (var (index, list) in lists.Index())
        {
            var items = list.Require("steps")?.Items("requests in order");
            var branch = new StepBranch(_choices, index, weights);
            // No run takes two of the lists.
            _hasWebSocket = hadWebSocket;
            steps.AddRange((items ?? []).Select(Chosen).OfType<StepSpec>()
                .Select(one => one with { Branch = branch }));
            hasWebSocket |= _hasWebSocket;
            isEmpty &= list.Find("steps") is { IsEmptyList: true } || weights[index] == 0;
        }

        if (isEmpty) choose.Unreadable("never sends a step; give a list with steps a weight above 0");
        (_hasWebSocket, _choices) = (hasWebSocket, _choices + 1);
        return steps;
    }

    private StepSpec? Chosen(JsonValue item)
    {
        if (item.Fields() is not { } fields) return null;
        if (fields.Find("choose") is not { } inner) return Read(fields);
        inner.Fault("is inside another choose; use one choose with more lists");
        return null;
    }
}
