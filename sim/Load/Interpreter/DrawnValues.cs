using System.Globalization;
using System.Text.Json.Nodes;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Sim.Load.Jobs;
using Hyperscale.Det.Sim.Load.Log;

namespace Hyperscale.Det.Sim.Load.Interpreter;

/// <summary>Reads from the headers of a run or a setup what it has drawn.</summary>
internal static class DrawnValues
{
    /// <exception cref="DisagreementException">The job file does not allow a value.</exception>
    public static void Learn(UserLog user, UserValues values, Interpretation found)
    {
        var workflow = user.Workflow;
        var requests = user.Ahead.ToList();
        foreach (var source in workflow.Job.Sources.Values)
        {
            var (header, lasts) = (JobHeaders.Value + source.Name, workflow.Lasting.Contains(source.Name));
            if (!lasts) values.Drawn.Remove(source.Name);
            if (requests.Find(request => request.Request.Header(header) is not null) is not { } shown)
                continue;
            var value = Texts.Header(shown.Request, header)!;
            if (values.Drawn.TryGetValue(source.Name, out var old))
            {
                if (old == value) continue;
                throw new DisagreementException(
                    $"{source.Name} must last for the whole load, but changed from {old} to {value}", true);
            }

            if (!IsPossible(source, value, new Window(user.Ready.From - Timing.Grain, shown.Sent)))
                throw new DisagreementException($"{source.Name} cannot be {Texts.Shown(value)}", true);
            values.Drawn[source.Name] = value;
            found.Draws.Add(new Draw(
                user, source, value, lasts ? Holder.User : user.IsInSetup ? Holder.Setup : Holder.Run));
            var isAlwaysSeen =
                workflow.ShowsEachRun && WorkflowScript.NameOf(workflow.Steps[0]) == UserLog.StepOf(shown);
            if (isAlwaysSeen && !lasts && Odds(source, value) is var (share, most))
                found.Picks.Add(new Pick(user, source.Name, value, share, most));
        }
    }

    private static (double Share, double Most)? Odds(ValueSource source, string value)
    {
        if (source.Json["oneOf"] is JsonArray texts)
        {
            var counts = texts.CountBy(text => text!.ToString()).ToDictionary();
            return ((double)counts[value] / texts.Count, (double)counts.Values.Max() / texts.Count);
        }

        double? values = source.Json["random"] is { } range ? (long)range[1]! - (long)range[0]! + 1
            : source.Pick == "random" ? source.Rows.Count : null;
        return values is { } count ? (1 / count, 1 / count) : null;
    }

    private static bool IsPossible(ValueSource source, string value, Window began)
    {
        var (json, number) =
            (source.Json, Texts.Number(value) is { Scale: 0 } whole ? whole : (decimal?)null);
        if (source.IsData) return source.Rows.Exists(row => row["id"] == value);
        if (json["random"] is { } range) return number >= (long)range[0]! && number <= (long)range[1]!;
        if (json["oneOf"] is JsonArray texts) return texts.Any(text => text!.ToString() == value);
        if (json["counter"] is { } start) return number >= (long)start;
        if (source.Has("uuid"))
            return Guid.TryParseExact(value, "D", out var id) && id is { Version: 4, Variant: >= 8 and < 12 };
        var shift = JobScript.DurationOf(json["shift"]) ?? Duration.Zero;
        var from = (WorldClock.WallAt(began.From) + shift).UnixMilliseconds;
        var to = (WorldClock.WallAt(began.To) + shift).UnixMilliseconds;
        if ((string?)json["time"] == "unixMs") return number >= from && number <= to;
        for (var second = from / 1000; second <= to / 1000; second++)
            if (Written((string)json["time"]!, DateTimeOffset.FromUnixTimeSeconds(second)) == value)
                return true;
        return false;
    }

    private static string Written(string format, DateTimeOffset time) => format == "unix"
        ? $"{time.ToUnixTimeSeconds()}"
        : time.ToString(
            format switch { "iso" => "s", "date" => "yyyy-MM-dd", "http" => "R", _ => format },
            CultureInfo.InvariantCulture) + (format == "iso" ? "Z" : "");
}

/// <summary>Who has a drawn value.</summary>
internal enum Holder : byte
{
    Run,
    User,

    /// <summary>A setup has it only for the headers that all steps share.</summary>
    Setup,
}

/// <param name="Value">For a data file, the id of the row.</param>
internal sealed record Draw(UserLog User, ValueSource Source, string Value, Holder Holder);

/// <summary>A decision by chance that shows in the log however it falls.</summary>
/// <param name="Share">The chance of this value.</param>
/// <param name="ShareMax">The chance of the likeliest value.</param>
internal sealed record Pick(UserLog User, string Name, string Value, double Share, double ShareMax)
{
    public Instant At { get; } = User.Next?.Sent ?? User.Ready.From;
}
