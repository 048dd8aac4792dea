using System.Text;
using System.Text.Json.Nodes;
using Hyperscale.Det.Sim.Load.Interpreter;
using Hyperscale.Det.Sim.Load.Log;

namespace Hyperscale.Det.Sim.Load.Checkers;

/// <summary>Unique values come once, random ones are independent, each lasts as long as its place suggests
/// and is escaped for it, and no secret is in the report.</summary>
internal sealed class ValuesChecker : ILoadChecker
{
    public string Name => "values";

    public long Judged { get; private set; }

    /// <summary>How runs of one job, such as the steps of <c>limit</c>, repeat values; null if they do not.
    /// </summary>
    /// <remarks>Users may log in with the same values again.</remarks>
    public static string? RepeatsAmong(IEnumerable<LoadOutcome> outcomes)
    {
        var all = outcomes.Select(Interpretation.Of).ToList();
        var draws = all.SelectMany(found => found.Draws)
            .Where(draw => draw.Holder == Holder.Run && !draw.User.Workflow.IsOnce).ToList();
        return Repeated(draws) ?? Independence.Broken(draws, [.. all.SelectMany(found => found.Picks)]);
    }

    public string? Check(LoadOutcome outcome)
    {
        var found = Interpretation.Of(outcome);
        Judged += found.Draws.Count + found.Picks.Count;
        return found.Disagreements.Where(one => one.IsAboutValue).Select(one => one.Text).FirstOrDefault()
            ?? Repeated(found.Draws)
            ?? Independence.Broken(found.Draws, found.Picks)
            ?? Turns.Skipped(outcome, found)
            ?? Turns.OfAccounts(found)
            ?? Leak(outcome, found)
            ?? WrongLimit(outcome, found);
    }

    private static string? WrongLimit(LoadOutcome outcome, Interpretation found) =>
        found.Job.Json["thresholds"] is JsonArray and [JsonValue first, ..]
        && outcome.Status.Spec.Thresholds[0] is var read
        && Texts.Number($"{first}".Split(' ')[^1]) * 1_000_000 != read.LimitMillionths
            ? $"the threshold {first} was read as {read.Described}"
            : null;

    private static string? Repeated(List<Draw> draws) => draws
        .Where(draw => draw.Source.Has("uuid")
            || (draw.Holder != Holder.Setup && (draw.Source.Has("counter") || draw.Source.Pick == "unique")))
        .GroupBy(draw => (draw.Source.Name, draw.Value)).Where(same => same.Count() > 1)
        .Select(same => $"{same.Key.Name} must be unique, but {same.Key.Value} came {same.Count()} times, "
            + $"in {string.Join(" and ", same.Select(draw => draw.User.Workflow.Name).Distinct())}")
        .FirstOrDefault();

    private static string? Leak(LoadOutcome outcome, Interpretation found)
    {
        // Their first 12 characters are letters and digits, which no escape changes.
        var secrets = found.Job.Constants
            .Where(constant => found.Job.Json["variables"]![constant.Key] is JsonObject)
            .Concat(found.Given)
            .Where(secret => secret.Value.Length >= 12 && secret.Value[..12].All(char.IsAsciiLetterOrDigit));
        var report = outcome.Report;
        var text =
            string.Join('\n', [report.Reason, .. report.Notes, .. report.Failures.Select(one => $"{one}")]);
        return secrets
            .Where(secret =>
                Spellings(secret.Value[..12]).Any(one => text.Contains(one, StringComparison.Ordinal)))
            .Select(secret => $"the report shows the secret {secret.Key}").FirstOrDefault();
    }

    /// <summary>Base64 depends on where in a group of three bytes a text begins.</summary>
    private static IEnumerable<string> Spellings(string secret) => Enumerable.Range(0, 3)
        .Select(skipped => Convert.ToBase64String(Encoding.ASCII.GetBytes(secret, skipped, 9)))
        .Append(secret);
}
