using System.Text.Json.Nodes;

namespace Hyperscale.Det.Sim.Load.Jobs;

/// <summary>Writes groups, steps that follow a status, and steps that show the types of values.</summary>
internal sealed class BranchWriter(Dice dice, StepWriter steps, JsonObject job)
{
    /// <summary>The UUID that each round draws anew.</summary>
    public const string Fresh = "fresh";

    /// <summary>A string of digits that <c>before</c> extracts.</summary>
    public const string Code = "givencode";

    public void AddTo(JsonArray list, Scope scope)
    {
        List<JsonObject> added =
        [
            .. dice.Uses("status", 6) ? Export() : [],
            .. dice.Uses("groups", 6) ? Groups(scope.Copy()) : [],
            .. dice.Uses("rounds", 6) ? Rounds() : [],
            .. dice.Uses("types", 4) ? Types() : [],
        ];
        added.ForEach(list.Add);
    }

    private static JsonObject Group(string field, JsonNode value, params JsonObject[] inner) =>
        new() { [field] = value, ["steps"] = new JsonArray(inner) };

    private JsonObject[] Export()
    {
        var (poll, next) = (steps.Visit("/export"), steps.Visit("/echo/${answer}/${status()}"));
        poll["expect"] = dice.Json("[200,202,429]");
        poll["extract"] = dice.Json("{'answer':{'status':true},'wait':{'header':'Retry-After','default':0}}");
        poll["think"] = dice.Pick("${wait}", "${wait * 150}ms");
        poll["until"] = dice.Pick("${status()} == 200", "${answer} != 429", "${round()} == 2");
        poll["maxRounds"] = 4;
        next["if"] = dice.Pick("${status()} == 200", "${status()} > 200");
        return [poll, next];
    }

    private JsonObject[] Groups(Scope scope)
    {
        // The first step of the group changes what its if has asked.
        var (first, again) = (steps.Visit("/items"), steps.Visit("/items"));
        (first["extract"], again["extract"]) = (dice.Json("{'n':'$.total'}"), dice.Json("{'n':'$.total'}"));
        var group = Group("if", "${n} > 2", again, steps.Visit("/echo/${n}"), steps.Step(scope));
        if (dice.OneIn(3)) group["repeat"] = 2;
        else if (dice.OneIn(2)) group = Group("repeat", 2, steps.Visit("/echo/${round()}"), group);
        return [first, group];
    }

    private JsonObject[] Rounds()
    {
        if (job["variables"] is not JsonObject variables) return [];
        variables[Fresh] = dice.Json("{'uuid':true,'perRound':true}");
        variables["sizes"] = dice.Json("['7',7,'true']");
        var (make, read) = (steps.Visit($"/echo/${{{Fresh}}}/${{round()}}"), steps.Visit("/items"));
        var use = steps.Visit($"/echo/${{{Fresh}}}/${{round()}}?left=${{left}}");
        (read["if"], read["extract"]) = (
            dice.Pick("${round()} != 2", "${round()} == 1"), dice.Json("{'left':'$.total'}"));
        if (dice.OneIn(2)) use["repeat"] = 2;
        var isList = dice.OneIn(2);
        if (isList) make["body"] = dice.Json("{'size':'${json(item)}'}");
        var loop = Group(isList ? "forEach" : "repeat", isList ? "${sizes}" : 3, make, read, use);
        return [loop, steps.Visit("/echo?left=${left}")];
    }

    private JsonObject[] Types()
    {
        var (price, back, typed) = (steps.Visit("/echo"), steps.Visit("/echo"), steps.Visit("/echo"));
        price["body"] = "59.70";
        price["extract"] = dice.Json("{'order':'$','price':'$.got'}");
        var check = dice.Json("{'is':59.7}", "{'is':'${3 * 19.90}'}", "{'is':'59.7'}", "{'is':59.71}");
        if (dice.OneIn(2)) check["json"] = "$.got";
        else check["regex"] = "(59[.]70)";
        (check["soft"], price["check"]) = (true, new JsonObject { ["sum"] = check });
        back["body"] = "${order}";
        var body = typed["body"] = dice.Json("{'cents':'${json(slice(price, -2))}'}");
        if (job["data"]?["rows"] is not null) body["note"] = "${json(rows.note)}";
        if (job["before"] is not null) body["code"] = $"${{json({Code})}}";
        return [price, back, typed];
    }
}
