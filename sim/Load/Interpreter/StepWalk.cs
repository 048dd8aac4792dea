using System.Text.Json;
using System.Text.Json.Nodes;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Sim.Load.Jobs;

namespace Hyperscale.Det.Sim.Load.Interpreter;

/// <summary>Follows one user through a list of steps: conditions, choices, loops and think times.</summary>
internal sealed class StepWalk(
    UserLog user, UserValues values, Verdicts verdicts, RequestWalk requests, SocketWalk sockets,
    Interpretation found)
{
    private readonly Dictionary<JsonObject, List<string>> _own = [];
    private readonly HashSet<string> _fresh = [];
    private int _round = 1;
    private bool _hasFailed;

    // Whether the last step of this run was a request, whose error a broken condition is.
    private bool _hasResponse;

    /// <summary>The step that has ended the list early.</summary>
    public string Stopper { get; private set; } = "";

    /// <summary>When the last step was over, before its think time.</summary>
    public Window Ended { get; private set; }

    /// <summary>The least that the steps which a failure has skipped would have thought.</summary>
    public Duration SkippedThink { get; set; }

    /// <summary>Whether a failure has surely skipped a request.</summary>
    public bool HasSkipped { get; private set; }

    /// <summary>Follows a whole run or setup.</summary>
    public Flow WalkAll(List<JsonObject> steps)
    {
        (_hasFailed, _hasResponse) = (false, false);
        return Walk(steps);
    }

    private static bool IsSure(JsonObject step) => (step["if"] ?? step["forEach"] ?? step["always"]) is null;

    private Flow Walk(List<JsonObject> steps)
    {
        foreach (var (index, step) in steps.Index())
        {
            var flow = step["choose"] is JsonArray lists ? Choose(lists) : Loop(step);
            if (flow == Flow.Passed) continue;
            foreach (var later in steps.Skip(index + 1).Where(IsSure))
            {
                SkippedThink += WorkflowScript.ThinkOf(later).Least;
                HasSkipped |= later["choose"] is null;
            }

            _hasFailed = true;
            return steps.Skip(index + 1).Where(later => later["always"] is not null).Aggregate(flow, CleanUp);
        }

        return Flow.Passed;
    }

    private Flow CleanUp(Flow before, JsonObject step)
    {
        if (before == Flow.Doubtful || values.LacksExtracted($"{step["url"]}{step["body"]}{step["forEach"]}"))
            return before;
        if (before == Flow.Missing)
        {
            // The request that is missing may have failed on its way.
            if (found.IsLossless || user.NextStep != WorkflowScript.NameOf(step)) return before;
            user.Ready = user.Ready with { To = user.Next!.Sent };
        }

        return Loop(step) is (Flow.Missing or Flow.Doubtful) and var flow ? flow : before;
    }

    private Flow Loop(JsonObject step)
    {
        if ((step["forEach"] ?? step["until"]) is null)
            return step["steps"] is null ? Step(step) : Group(step);
        var most = (int?)step["maxRounds"] ?? 100;
        return step["forEach"] is { } list ? EachItem(step, $"{list}", most) : Poll(step, most);
    }

    private Flow Group(JsonObject group)
    {
        for (var round = 1; round <= ((int?)group["repeat"] ?? 1); round++)
        {
            if (Condition.IsBroken((string?)group["if"], values)) return FailLast(hasSkipped: true);
            if (Condition.Holds((string?)group["if"], values) != true) break;
            var flow = group["repeat"] is null
                ? Walk(WorkflowScript.Listed(group["steps"]))
                : Round(group, round);
            if (flow != Flow.Passed) return flow;
        }

        return Flow.Passed;
    }

    private Flow EachItem(JsonObject loop, string list, int most)
    {
        var items = Texts.Json(values.Fill(list))?.EnumerateArray().ToList() ?? [];
        var (result, cleansUp) = (Flow.Passed, loop["always"] is not null);
        if (items.Count > most) return FailLast(hasSkipped: false);
        // It goes on after a lost request, and the log does not tell which item that had.
        if (cleansUp && !found.IsLossless && items.Count > 0) return verdicts.Doubt(loop);
        foreach (var (index, item) in items.Index())
        {
            values.Extracted[(string?)loop["as"] ?? "item"] = [$"{item}"];
            if (item.ValueKind == JsonValueKind.String) values.Strings.Add("item");
            else values.Strings.Remove("item");
            var flow = Round(loop, index + 1);
            if (flow == Flow.Failed && cleansUp) (result, _hasFailed) = (flow, true);
            else if (flow != Flow.Passed) return flow;
        }

        return result;
    }

    private Flow Poll(JsonObject loop, int most)
    {
        var until = (string)loop["until"]!;
        for (var round = 0; round < most; round++)
        {
            var next = user.Next;
            if (Round(loop, round + 1) is not Flow.Passed and var flow) return flow;
            if (ReferenceEquals(next, user.Next))
                return round == 0 ? Flow.Passed : FailLast(hasSkipped: false);
            if (values.LacksPart(until) || Condition.Holds(until, values) != true) continue;
            verdicts.CountHeld(WorkflowScript.Flat([loop]));
            return Flow.Passed;
        }

        return FailLast(hasSkipped: false);
    }

    private Flow Round(JsonObject loop, int number)
    {
        // What the run did not have before the loop belongs to its rounds.
        if (number == 1)
            _own[loop] = [.. WorkflowScript.Flat([loop]).SelectMany(step => step["extract"]?.AsObject() ?? [])
                .Select(one => one.Key).Except(values.Extracted.Keys)];
        var earlier = values.Extracted.Where(one => _own[loop].Contains(one.Key)).ToList();
        foreach (var (name, _) in earlier) values.Extracted.Remove(name);
        LearnFresh();
        (var outer, _round) = (_round, number);
        var flow = loop["steps"] is { } inner ? Walk(WorkflowScript.Listed(inner)) : Step(loop);
        foreach (var (name, value) in earlier) values.Extracted.TryAdd(name, value);
        (values.Extracted["round()"], _round) = ([$"{number}"], outer);
        return flow;

        void LearnFresh()
        {
            const string header = JobHeaders.Value + BranchWriter.Fresh;
            if (loop["steps"]?[0] is not JsonObject first || user.NextStep != WorkflowScript.NameOf(first)
                || user.Next?.Request.Header(header) is not { } id) return;
            if (!_fresh.Add(id)) throw new DisagreementException($"two rounds have the UUID {id}", true);
            values.Drawn[BranchWriter.Fresh] = id;
        }
    }

    private Flow FailLast(bool hasSkipped)
    {
        HasSkipped = hasSkipped;
        return verdicts.FailLast();
    }

    private Flow Step(JsonObject step)
    {
        var name = Stopper = WorkflowScript.NameOf(step);
        var isNext = user.NextStep == name;
        values.Extracted["round()"] = [$"{_round}"];
        if (isNext) values.Settle(user.Next!.Request);
        if (!_hasFailed && Condition.IsBroken((string?)step["if"], values))
            return _hasResponse ? FailLast(hasSkipped: true) : verdicts.Doubt(step);
        if (!isNext && MayFailLast(step)) return verdicts.DoubtLast();
        if (!(Condition.Holds((string?)step["if"], values) ?? isNext)) return Flow.Passed;
        if (_hasFailed && values.HasEmpty($"{step["url"]}")) return Flow.Passed;
        if (values.LacksPart($"{step["url"]}")) return FailLast(hasSkipped: true);
        if (isNext && Pace.IsOver(user))
            throw new DisagreementException($"step '{name}' was sent after the end of the duration");
        var rounds = (int?)step["repeat"] ?? 1;
        for (var round = 0; round < rounds; round++)
        {
            if (round > 0 && user.NextStep == name && requests.MayBeNewSetup()) return Flow.Doubtful;
            if (rounds > 1) values.Extracted["round()"] = [$"{round + 1}"];
            var flow = step["webSocket"] is null ? requests.Walk(step) : sockets.Walk(step);
            (Ended, _hasResponse) = (user.Ready, step["webSocket"] is null);
            if (flow is Flow.Missing or Flow.Doubtful) return flow;
            var (least, most) = WorkflowScript.ThinkOf(step, flow == Flow.Passed ? values : null);
            // A setup that has failed waits by its own rule.
            if (flow == Flow.Passed || !user.IsInSetup)
                user.Ready = new Window(user.Ready.From + least, user.Timing.Noticed(user.Ready.To + most));
            if (flow == Flow.Passed) continue;
            HasSkipped = round + 1 < rounds;
            return flow;
        }

        return Flow.Passed;
    }

    private Flow Choose(JsonArray choice)
    {
        var lists = choice
            .Select(list => (Weight: (int)list!["weight"]!, Steps: WorkflowScript.Listed(list["steps"])))
            .Where(list => list.Weight > 0).ToList();
        var next = user.NextStep;
        var taken = lists.FindIndex(list => list.Steps.Exists(step => WorkflowScript.NameOf(step) == next));
        var name = $"the choice with {lists.SelectMany(list => list.Steps).FirstOrDefault()?["name"]}";
        // Only if every list shows in the log do the lists that are seen have their true shares.
        if (lists.Count > 0 && lists.TrueForAll(list => list.Steps is [var first, ..] && first["if"] is null))
        {
            double total = lists.Sum(list => list.Weight);
            // A list whose request never arrives is a draw too, and equals no other one.
            var (value, share) =
                taken < 0 ? ($"unseen {found.Picks.Count}", 1) : ($"{taken}", lists[taken].Weight / total);
            found.Picks.Add(new Pick(user, name, value, share, lists.Max(list => list.Weight) / total));
        }

        if (taken < 0)
        {
            if (lists.Exists(list => list.Steps.Exists(MayFailLast))) return verdicts.DoubtLast();
            // A message has no header that names its step, so the log does not tell which list it is of.
            var talk = lists.SelectMany(list => list.Steps)
                .FirstOrDefault(step => step["webSocket"] is { } socket && socket["url"] is null);
            if (talk is not null) return verdicts.Doubt(talk);
            Stopper = name;
            return lists.Exists(list => list.Steps.TrueForAll(step => MayBeLeftOut(step)))
                ? Flow.Passed
                : Flow.Missing;
        }

        return Walk(lists[taken].Steps);
    }

    private bool MayFailLast(JsonObject step) =>
        _hasResponse && !_hasFailed && Condition.MayBeBroken((string?)step["if"], values);

    private bool MayBeLeftOut(JsonObject step) => Condition.Holds((string?)step["if"], values) != true;
}
