using System.Diagnostics;
using System.Text.Json.Nodes;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Sim.Load.Log;

namespace Hyperscale.Det.Sim.Load.Twins;

/// <summary>A way in which the thresholds of an ordinary job can mislead.</summary>
internal enum WeakSpot : byte
{
    /// <summary>Many requests that never fail dilute those of the purchase.</summary>
    Images,

    /// <summary>So do the requests of another workflow.</summary>
    OtherWorkflow,

    /// <summary>The checks hold for a purchase that fails.</summary>
    BlindChecks,

    /// <summary>Timeouts end each wait before it is long.</summary>
    ShortTimeouts,

    /// <summary>A looser threshold allows a slow tail.</summary>
    AllowedTail,

    /// <summary>The first users do all iterations while the others log in.</summary>
    LoginQueue,

    /// <summary>Users who do not think send hardly any of the slow requests.</summary>
    Collapse,

    /// <summary>A redirect to the login is no error.</summary>
    LostSessions,

    /// <summary>The job has no threshold at all.</summary>
    NoThresholds,

    /// <summary>A healthy page lacks an icon, and a broken one its script too.</summary>
    Assets,

    /// <summary>A healthy server and a broken one both close WebSockets without a code.</summary>
    QuietCloses,

    /// <summary>Only the <c>after</c> steps see the fault.</summary>
    AfterSteps,

    /// <summary>A healthy login redirects, and users follow the redirects of a lost session.</summary>
    FollowedRedirects,

    /// <summary>A rare error ends many of the sessions, because they are long.</summary>
    LongSessions,
}

/// <content>The jobs that aim at a <see cref="WeakSpot"/>.</content>
internal static partial class TwinJobs
{
    private const string BlindCheck = """{ "is JSON": { "header": "Content-Type", "contains": "json" } }""";

    public static LoadJob For(WeakSpot spot, Rng rng)
    {
        var (home, pay) = (NewStep(TwinSite.Home, ("think", "400ms")), NewStep(TwinSite.Pay));
        var workflow = NewWorkflow([home, pay]);
        (workflow["vus"], workflow["duration"]) = (rng.Between(3, 6), "30s");
        workflow["workers"] = rng.Between(1, 3);
        var job = NewJob(workflow, ["p95Ms < 1000", "errorRate < 0.05"]);
        switch (spot)
        {
            case WeakSpot.Images:
                AddImages(workflow["steps"]!.AsArray(), (int)rng.Between(20, 25));
                home["think"] = "3s";
                break;
            case WeakSpot.OtherWorkflow:
                home["think"] = "8s";
                job["workflows"]!.AsArray().Add(NewBrowsing(rate: 20));
                break;
            case WeakSpot.BlindChecks:
                pay["check"] = JsonNode.Parse(BlindCheck);
                job["thresholds"]![1] = "checkRate > 0.97";
                break;
            case WeakSpot.ShortTimeouts:
                home["think"] = "10ms";
                var isLoose = rng.Chance(1, 3);
                if (isLoose) job["thresholds"]![0] = "p95Ms < 5000";
                else workflow["http"]!["timeout"] = rng.Pick(["2s", "2500ms"]);
                job["thresholds"]![1] = "errorRate < 0.1";
                break;
            case WeakSpot.AllowedTail:
                workflow["vus"] = rng.Between(4, 12);
                job["thresholds"] = new JsonArray("p90Ms < 1000", "p99Ms < 20000", "errorRate < 0.05");
                workflow["http"]!["timeout"] = "20s";
                break;
            case WeakSpot.LoginQueue:
                (workflow["vus"], workflow["iterations"]) = (10, rng.Between(12, 24));
                workflow["setup"] = new JsonArray(NewStep(TwinSite.Login));
                break;
            case WeakSpot.Collapse:
                home["think"] = "10ms";
                job["thresholds"]![0] = "p90Ms < 500";
                break;
            case WeakSpot.LostSessions: home.Remove("check"); break;
            case WeakSpot.NoThresholds or WeakSpot.Assets or WeakSpot.QuietCloses or WeakSpot.AfterSteps
                or WeakSpot.FollowedRedirects or WeakSpot.LongSessions:
                AimAtDefaults(spot, job, rng);
                break;
            default: throw new UnreachableException($"unhandled {spot}");
        }

        return Write(job);
    }

    private static void AddImages(JsonArray steps, int count)
    {
        for (var number = 1; number <= count; number++)
            steps.Insert(number, NewStep($"{TwinSite.Image}-{number}"));
    }

    /// <summary>These jobs say nothing about errors, so only the default limits judge them.</summary>
    private static void AimAtDefaults(WeakSpot spot, JsonObject job, Rng rng)
    {
        job["thresholds"] = rng.Chance(1, 2) ? [] : new JsonArray("p95Ms < 1000");
        var steps = job["workflows"]![0]!["steps"]!.AsArray();
        var home = steps[0]!.AsObject();
        if (spot == WeakSpot.Assets) steps.Insert(1, NewStep(TwinSite.Gallery, ("assets", true)));
        if (spot == WeakSpot.QuietCloses) steps.Add(NewChat("3s"));
        if (spot == WeakSpot.AfterSteps) job["after"] = new JsonArray(NewStep(TwinSite.Books));
        if (spot == WeakSpot.LongSessions) (home["think"], home["repeat"]) = ("50ms", 60);
        if (spot == WeakSpot.NoThresholds)
        {
            job.Remove("thresholds");
            home["think"] = "10ms";
        }

        if (spot == WeakSpot.FollowedRedirects)
        {
            var login = NewStep(TwinSite.Login, ("method", "POST"));
            login.Remove("check");
            steps.Insert(0, login);
            home.Remove("check");
            home["redirects"] = 3;
        }
    }

    private static JsonObject NewBrowsing(int rate)
    {
        var browsing = NewWorkflow([NewStep(TwinSite.Home)]);
        (browsing["name"], browsing["rate"], browsing["duration"]) = ("browse", rate, "30s");
        browsing["steps"]![0]!["headers"]![LoadJob.StepHeader] = $"browse/{TwinSite.Home}";
        return browsing;
    }
}
