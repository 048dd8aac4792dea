using System.Text.Json.Nodes;
using Hyperscale.Det.Sim.Load.Sites;

namespace Hyperscale.Det.Sim.Load.Jobs;

/// <summary>Writes the variables and data files of a job.</summary>
internal sealed class ValueWriter(Dice dice, IDictionary<string, string> files)
{
    private readonly JsonObject _variables = [];
    private readonly JsonObject _data = [];

    public List<NamedValue> Values { get; } = [];

    public void AddTo(JsonObject job)
    {
        if (dice.Has("no values", 4)) return;
        AddConstants();
        AddDrawn();
        if (dice.Has("computed", 4)) AddComputed();
        if (dice.Has("rows")) AddData("rows", dice.Pick(null, "inOrder", "random"), dice.Between(1, 8));
        if (dice.Has("accounts", 4) || dice.Has(LoadWriter.Turns, LoadWriter.TurnsJobs))
            AddData("accounts", dice.Pick("unique", "unique", null), dice.Pick(6, 24, 300));
        if (_variables.Count > 0) job["variables"] = _variables;
        if (_data.Count > 0) job["data"] = _data;
        if (dice.Has("seed")) job["seed"] = dice.Between(0, 3);
    }

    private static string Quoted(string field) =>
        field.Any(letter => !char.IsAsciiLetterOrDigit(letter)) || field == ""
            ? $"\"{field.Replace("\"", "\"\"", StringComparison.Ordinal)}\""
            : field;

    private void AddConstants()
    {
        var texts = AwkwardTexts.All.Where(text => !text.Contains('$', StringComparison.Ordinal)).ToList();
        if (dice.Has("text", 2)) Add("text", ValueShape.Text, dice.Pick(texts));
        if (dice.Has("line", 2)) Add("line", ValueShape.OneLine, dice.Pick(AwkwardTexts.OneLine));
        if (dice.Has("size")) Add("size", ValueShape.Number, dice.Between(0, 12));
        if (dice.Has("flag", 6)) Add("flag", ValueShape.OneLine, dice.OneIn(2));
        if (!dice.Has("secret")) return;
        var secret = $"hush{dice.Between(10_000_000, 99_999_999)}{dice.Pick(AwkwardTexts.OneLine)}";
        Add("phrase", ValueShape.OneLine, new JsonObject { ["value"] = secret, ["secret"] = true });
    }

    private void AddComputed()
    {
        Add("sum", ValueShape.Number, dice.Pick("${vu + run * 3 - 4}", "${10 - (vu + run) % 4 - -1}"));
        var key = _variables.ContainsKey("phrase") ? "phrase" : "'key'";
        Add("mark", ValueShape.OneLine, $"${{sum}}:${{base64(hmacSha256({key}, sum))}}");
        Add("tail", ValueShape.OneLine, "${slice(concat('00000000', mark), -12)}");
        Add("raw", ValueShape.OneLine, "x${hex(concat(fromHex(8081), sum))}");
    }

    private void AddDrawn()
    {
        if (dice.Has("random"))
            Add("amount", ValueShape.Number, dice.Json(
                "{'random':[1,3]}", "{'random':[-5,20]}", "{'random':[1,2000000000]}"));
        if (dice.Has("wide random")) Add("key", ValueShape.Number, dice.Json("{'random':[0,2000000000]}"));
        if (dice.Has("uuid")) Add("id", ValueShape.OneLine, dice.Json("{'uuid':true}"));
        if (dice.Has("counter"))
            Add("serial", ValueShape.Number, new JsonObject { ["counter"] = dice.Pick(0, 1, 5000) }, true);
        if (dice.Has("oneOf"))
        {
            var texts = Enumerable.Range(0, dice.Between(1, 4)).Select(_ => dice.Pick(AwkwardTexts.OneLine));
            Add("kind", ValueShape.OneLine, new JsonObject
            {
                ["oneOf"] = new JsonArray([.. texts.Select(text => (JsonNode)text)]),
            });
        }

        if (!dice.Has("time", 4)) return;
        var time = new JsonObject
        {
            ["time"] = dice.Pick("unix", "unixMs", "unixMs", "iso", "date", "http", "d.M.yy 'at' H:mm:ss"),
        };
        if (dice.OneIn(2)) time["shift"] = dice.Pick("-1d", "30m", "2w");
        Add("now", ValueShape.OneLine, time);
    }

    private void Add(string name, ValueShape shape, JsonNode definition, bool isUnique = false)
    {
        _variables[name] = definition;
        Values.Add(new NamedValue(name, shape) { IsUnique = isUnique });
    }

    private void AddData(string name, string? pick, int count)
    {
        var file = $"{name}.{dice.Pick("csv", "csv", "tsv", "jsonl")}";
        var rows = Enumerable.Range(1, count).Select(id => (Id: id, Note: dice.Pick(AwkwardTexts.All)));
        var (comma, end) =
            (file.EndsWith("tsv", StringComparison.Ordinal) ? '\t' : ',', dice.Pick("\n", "\r\n"));
        files[file] = file.EndsWith("jsonl", StringComparison.Ordinal)
            ? string.Concat(rows.Select(row =>
                Documents.Text(new JsonObject { ["id"] = row.Id, ["note"] = row.Note }) + end))
            : $"id{comma}note{end}"
                + string.Concat(rows.Select(row => $"{row.Id}{comma}{Quoted(row.Note)}{end}"));
        _data[name] = pick is null
            ? file
            : new JsonObject { ["file"] = file, ["pick"] = pick, ["encoding"] = "utf-8" };
        Values.Add(new NamedValue($"{name}.id", ValueShape.Number) { IsUnique = pick == "unique" });
        Values.Add(new NamedValue($"{name}.note", ValueShape.Text) { IsUnique = pick == "unique" });
    }
}
