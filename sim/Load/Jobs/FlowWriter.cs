using System.Text.Json.Nodes;

namespace Hyperscale.Det.Sim.Load.Jobs;

/// <summary>Writes loops, steps that use the parts of a list, and steps that clean up.</summary>
internal sealed class FlowWriter(Dice dice, StepWriter steps)
{
    /// <summary>Begins the names of values that a step can be without: an id to clean up, and a session.
    /// </summary>
    public const string Made = "made";

    /// <summary>A header that all steps share, with a value of the setup.</summary>
    public const string Session = "X-Session";

    public void AddLoops(JsonArray list, Scope scope)
    {
        List<JsonObject> added =
        [
            .. dice.Uses("forEach", 5) ? EachItem(scope.Copy()) : [],
            .. dice.Uses("parts", 5) ? Parts() : [],
            .. dice.Uses("until", 5) ? Polling(scope) : [],
        ];
        added.ForEach(list.Add);
    }

    public void AddCleanUp(JsonArray list)
    {
        if (!dice.Uses("always", 4)) return;
        var (make, remove) = (steps.Visit("/items"), steps.Visit($"/echo/${{{Made}}}"));
        make["check"] = dice.Json("{'no error':{'json':'$.error','is':null}}");
        make["extract"] = new JsonObject { [Made] = "$.items[0].id" };
        (remove["method"], remove["always"]) = ("DELETE", true);
        switch (dice.Between(0, 6))
        {
            case 0 or 5:
                remove["url"] = "${TARGET}/echo";
                if (dice.OneIn(2)) remove["body"] = $"id ${{{Made}}}";
                break;
            case 1:
                make["extract"]![Made] = dice.Json("{'json':'$.items[0].tag','default':null}");
                break;
            case 2:
                make["extract"]![Made] = "$.items";
                (remove["forEach"], remove["url"]) = ($"${{{Made}}}", "${TARGET}/refuse/${item.id}");
                break;
            case 3 or 4:
                list.Add(new JsonObject { ["forEach"] = "[1,2,3]", ["steps"] = new JsonArray(make, remove) });
                return;
            default:
                break;
        }

        list.Insert(dice.Pick(0, list.Count), make);
        list.Add(remove);
    }

    private JsonObject Page(string name, string path)
    {
        var page = steps.Visit("/items");
        page["extract"] = new JsonObject { [name] = path };
        return page;
    }

    private JsonObject[] EachItem(Scope scope)
    {
        var (page, name) = (Page("all", "$.items"), dice.Pick("item", "product"));
        scope.Values.AddRange(new($"{name}.id", ValueShape.Number), new($"{name}.name", ValueShape.OneLine));
        var loop = steps.Visit($"/cached/${{{name}.id}}");
        if (dice.OneIn(2)) loop = new() { ["steps"] = new JsonArray(loop, steps.Step(scope)) };
        loop["forEach"] = "${all}";
        if (name != "item") loop["as"] = name;
        if (dice.OneIn(4)) loop["maxRounds"] = 2;
        return [page, loop];
    }

    /// <summary>A page has up to three items, so a part can be missing.</summary>
    private JsonObject[] Parts()
    {
        var (page, use) = (Page("shop", "$"), steps.Visit(dice.Pick("/echo", "/echo/${shop.items[0].id}")));
        if (dice.OneIn(3))
            use["if"] = dice.Pick("${shop.items[2].tag} == null", "${shop.items[1]}", "${shop.items[1]} < 5");
        use["body"] = dice.Json("{'more':'${json(shop.more)}','code':'${json(shop.code)}'}");
        var check = dice.Json(
            "{'text':'${shop.items[1].id}'}", "{'text':'no ${shop.items[1].id}','not':true}");
        if (dice.OneIn(2)) check["soft"] = true;
        use["check"] = new JsonObject { ["second item"] = check };
        return [page, use];
    }

    private JsonObject[] Polling(Scope scope)
    {
        JsonObject[] before = dice.OneIn(3) ? [Page("total", "$.total")] : [];
        var loop = Page("total", "$.total");
        loop["extract"]!["found"] = "$.items";
        if (dice.OneIn(2)) steps.AddThink(loop);
        if (before is not []) loop["if"] = "${total} != 3";
        else if (dice.OneIn(2))
            loop = new() { ["steps"] = new JsonArray([loop, .. EachItem(scope.Copy())]) };
        loop["until"] = dice.Pick("${total} > 5", "${total} > 5", "${found[1].tag} != sale");
        loop["maxRounds"] = dice.Pick(1, 2, 6);
        return [.. before, loop];
    }
}
