using System.Text.Json.Nodes;

namespace Hyperscale.Det.Sim.Load.Jobs;

/// <summary>Writes how much load a workflow makes, and for how long.</summary>
internal sealed class LoadWriter(Dice dice)
{
    /// <summary>The feature of a rate with accounts. Its parts would seldom meet by chance.</summary>
    public const string Turns = "turns";

    public const int TurnsJobs = 8;

    /// <param name="workflows">How many share the job's some hundred requests.</param>
    public void AddTo(JsonObject workflow, int workflows, int datacenters)
    {
        var workers = datacenters < 3 && dice.Uses("workers") ? dice.Between(2, 4 / datacenters) : 1;
        var scale = dice.Has("large", 40) ? 5 : 1;
        var milliseconds = dice.Has("long", 10) ? 8000 : dice.Pick(600, 1000, 1500, 2000, 3000, 4500);
        var sharers = workflows * datacenters * (milliseconds == 8000 ? 3 : 1);
        var field = dice.OneIn(2) && !dice.Has(Turns, TurnsJobs) ? "vus" : "rate";
        var total = field == "vus" ? dice.Between(1, 20) : dice.Between(2, 90);
        var peak = scale * Math.Max(workers, total / sharers);
        if (workers > 1) workflow["workers"] = workers;
        if (dice.Uses("cores", 5) && peak >= 2 * workers) workflow["cores"] = 2;
        if (dice.Has("soak", 16)) milliseconds = AddSoak(workflow, workers);
        else if (dice.Uses("stages")) milliseconds = AddStages(workflow, field, peak);
        else AddSteady(workflow, field, peak, milliseconds);
        if (field == "rate" && dice.Uses("maxVus")) workflow["maxVus"] = workers * dice.Pick(1, 2, 5, 50);
        if (workflow["iterations"] is null && dice.Uses("warmUp", 4))
            workflow["warmUp"] = dice.Duration(milliseconds / dice.Between(2, 5));
        if (workflow["vus"] is not null && dice.Uses("pace", 4))
            workflow["pace"] = dice.Duration(dice.Pick(200, 700, 1500));
        if (dice.Uses("hung", 8)) workflow["timeout"] = dice.Pick("40s", "1m");
        if (dice.Uses("firstRun", 8)) workflow["firstRun"] = dice.Pick(1, 7, 5000);
        if (dice.Uses("gracefulStop", 4)) workflow["gracefulStop"] = dice.Duration(dice.Pick(300, 5000));
    }

    /// <summary>So long that its timeline gets longer intervals, and keep-alives and sessions end.</summary>
    private int AddSoak(JsonObject workflow, int workers)
    {
        var milliseconds = dice.Pick(310_000, 650_000);
        workflow.Remove("cores");
        workflow["stages"] = new JsonArray(
            Stage(0, 4 * workers), Stage(3000, 4 * workers), Stage(0, 0.01m * workers),
            Stage(milliseconds - 3000, 0.01m * workers));
        return milliseconds;

        JsonObject Stage(int length, decimal rate) =>
            new() { ["duration"] = length == 0 ? 0 : dice.Duration(length), ["rate"] = rate };
    }

    private void AddSteady(JsonObject workflow, string field, int peak, int milliseconds)
    {
        workflow[field] = field == "rate" && dice.OneIn(4) ? peak + dice.Pick(0.5m, 0.125m) : peak;
        var isCounted = dice.Uses("iterations", 2);
        if (isCounted) workflow["iterations"] = peak + dice.Between(0, 3 * peak);
        if (!isCounted || dice.OneIn(2)) workflow["duration"] = dice.Duration(milliseconds);
        if (field == "vus" && dice.Uses("ramp"))
            workflow["ramp"] = dice.Duration(milliseconds / dice.Between(1, 4));
    }

    /// <returns>How many milliseconds they take.</returns>
    private int AddStages(JsonObject workflow, string field, int peak)
    {
        if (dice.OneIn(2)) workflow[field] = dice.Between(peak / 2, peak - 1) + 1;
        var (stages, total) = (new JsonArray(), 0);
        var count = dice.Between(1, 4);
        var highest = dice.Between(0, count - 1);
        for (var index = 0; index < count; index++)
        {
            var milliseconds = index < count - 1 && index != highest && dice.OneIn(3)
                ? 0
                : dice.Pick(400, 1000, 1500);
            total += milliseconds;
            stages.Add(new JsonObject
            {
                ["duration"] = milliseconds == 0 ? 0 : dice.Duration(milliseconds),
                [field] = index == highest ? peak : dice.Pick(0, peak / 2, peak),
            });
        }

        workflow["stages"] = stages;
        return total;
    }
}
