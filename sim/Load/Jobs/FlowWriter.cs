using System.Text.Json.Nodes;

namespace Hyperscale.Det.Sim.Load.Jobs;

/// <summary>Writes loops, and steps that clean up.</summary>
internal sealed class FlowWriter(Dice dice, StepWriter steps)
{
    /// <summary>Begins the names of values that a step can be without: an id to clean up, and a session.
    /// </summary>
    public const string Made = "made";

    /// <summary>A header that all steps share, with a value of the setup.</summary>
    public const string Session = "X-Session";

    public void AddLoops(JsonArray list, Scope scope)
    {
        if (dice.Uses("forEach", 5)) foreach (var step in EachItem(scope.Copy())) list.Add(step);
        if (!dice.Uses("until", 5)) return;
        var loop = steps.Visit("/items");
        loop["extract"] = new JsonObject { ["total"] = "$.total" };
        if (dice.OneIn(2)) steps.AddThink(loop);
        if (dice.OneIn(2)) loop = new() { ["steps"] = new JsonArray([loop, .. EachItem(scope.Copy())]) };
        (loop["until"], loop["maxRounds"]) = ("${total} > 5", dice.Pick(1, 2, 6));
        list.Add(loop);
    }

    public void AddCleanUp(JsonArray list)
    {
        if (!dice.Uses("always", 5)) return;
        var (make, remove) = (steps.Visit("/items"), steps.Visit(dice.Pick("/echo", $"/echo/${{{Made}}}")));
        make["check"] = dice.Json("{'no error':{'json':'$.error','is':null}}");
        make["extract"] = new JsonObject { [Made] = "$.items[0].id" };
        (remove["method"], remove["always"]) = ("DELETE", true);
        list.Insert(dice.Pick(0, list.Count), make);
        list.Add(remove);
    }

    private JsonObject[] EachItem(Scope scope)
    {
        var (page, name) = (steps.Visit("/items"), dice.Pick("item", "product"));
        page["extract"] = new JsonObject { ["all"] = "$.items" };
        scope.Values.AddRange(new($"{name}.id", ValueShape.Number), new($"{name}.name", ValueShape.OneLine));
        var loop = steps.Visit($"/cached/${{{name}.id}}");
        if (dice.OneIn(2)) loop = new() { ["steps"] = new JsonArray(loop, steps.Step(scope)) };
        loop["forEach"] = "${all}";
        if (name != "item") loop["as"] = name;
        if (dice.OneIn(4)) loop["maxRounds"] = 2;
        return [page, loop];
    }
}
