using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Sim.Coyote;

/// <summary>Everything that decides a run: its cluster and all choices of Coyote.</summary>
/// <remarks>The text has a line each for the checksum, the setup and the bug. Coyote's trace follows.
/// Coyote does not check a trace, so the checksum keeps damaged ones away from it.</remarks>
internal sealed record Schedule(ClusterSetup Setup, PlantedBug? Bug, string Trace)
{
    private const string NoBug = "no planted bug";

    public string ToText()
    {
        var body = $"{Setup.Name}\n{Bug?.Name ?? NoBug}\n{Trace}".ReplaceLineEndings("\n");
        return $"{HeadOf(body)}\n{body}";
    }

    /// <summary>Null, with a fault, if the text is no schedule of this version.</summary>
    public static Schedule? Read(string text, out string fault)
    {
        fault = "the file is damaged or is no schedule; use a file that explore --coyote saved";
        if (text.ReplaceLineEndings("\n").Split('\n', 2) is not [var head, var body]) return null;
        if (head != HeadOf(body)) return null;
        if (body.Split('\n', 3) is not [var name, var planted, var trace]) return null;

        var setup = Suite.All.Concat(Enumerable.Range(0, Suite.DeviationsMax + 1).Select(Suite.Complete))
            .SelectMany(suite => suite.Setups).SingleOrDefault(one => one.Name == name);
        var bug = Suite.All.SelectMany(suite => suite.Bugs).SingleOrDefault(one => one.Name == planted);
        fault = $"no suite has '{name}' with '{planted}'; use the version that saved the schedule";
        if (setup is null || (bug is null && planted != NoBug)) return null;
        fault = "";
        return new Schedule(setup, bug, trace);
    }

    private static string HeadOf(string body)
    {
        var print = default(Fingerprint);
        print.Add(body);
        return $"hyperscale-sim schedule {print}";
    }
}
