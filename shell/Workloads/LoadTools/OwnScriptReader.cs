using System.Text;
using Hyperscale.Det.Results.Tools.Counts;

namespace Hyperscale.Det.Shell.Workloads.LoadTools;

/// <summary>Reads what our scripts in wrk and Locust write: <see cref="ResultLines"/>, and lines of a word, a
/// number and a text for what that format lacks.</summary>
/// <param name="timeoutMilliseconds">How long wrk waits.</param>
/// <param name="isShared">Whether several workers share the users.</param>
internal sealed class OwnScriptReader(double? timeoutMilliseconds, bool isShared = false) : ResultReader
{
    private const string MixNote = "each worker chooses its user classes by itself: weight and fixed_count "
        + "hold for each worker, not for all together";

    private const string UnreportedNote =
        "a request with catch_response had no with block, and is not in the result";

    private readonly ResultLines _lines = new();

    public override bool Read(ReadOnlySpan<byte> line, ToolResults results)
    {
        if (line.StartsWith("{"u8)
            || Encoding.UTF8.GetString(line).Split(' ', 3) is not [var word, var value, .. var rest]
            || !Number(value, out var number))
            return _lines.Read(line, results);
        var (count, text) = ((long)number, string.Concat(rest));
        switch (word)
        {
            case "timeouts": results.AddTimeouts(count, timeoutMilliseconds); break;
            case "runs": results.Facts.Script.AddRuns(count, text); break;
            case "unfinished": results.Facts.Script.AddCut(count); break;
            // A tab and the name of the task can follow the message.
            case "exception":
                var parts = text.Split('\t', 2);
                results.AddScriptErrors(parts[0], count, parts.ElementAtOrDefault(1) ?? "");
                break;
            case "unreported": results.Note(UnreportedNote, count); break;
            case "failure": results.Note("the script called a request failed", text, count); break;
            case "stopped": results.Note("the script ended a user early with StopUser", count); break;
            case "mix":
                if (isShared) results.Note(MixNote);
                break;
            case "seconds":
                results.Facts.SecondsMax = number;
                results.Facts.SeeTime(0);
                results.Facts.SeeTime(number);
                break;
            default:
                if (NoteOf(word) is not { } note) return _lines.Read(line, results);
                results.Note(note);
                results.Facts.Users.HasOwnShape |= word == "shape-on";
                break;
        }

        return true;
    }

    private static string? NoteOf(string word) => word switch
    {
        "shape-off" => "vus of the job file replaces the load shape of the script",
        "shape-on" => "the load shape of the script overrides the number of users",
        "other-users" => "the script overrides vus of the job file",
        "other-target" => "no request went to the url of the job file: the script overrides it",
        _ => null,
    };
}
