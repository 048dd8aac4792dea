using System.Globalization;
using Hyperscale.Det.Sim.Search.Profiles;

namespace Hyperscale.Det.Sim.Mutation;

/// <summary>How a mutant was detected.</summary>
/// <param name="Seeds">How many seeds were needed.</param>
public sealed record MutantDeath(ulong Seed, long Seeds, string Checker, string Message, ulong Hash)
{
    /// <summary>Runs seeds until one fails. Returns texts, because the caller is another copy of the
    /// simulator.</summary>
    public static string[]? FirstFailure(string profile, ulong from, long count)
    {
        for (var i = 0L; i < count; i++)
        {
            var seed = unchecked(from + (ulong)i);
            var result = AllProfiles.Named(profile)!.Draw(seed).Run();
            if (result.Failure is not { } failure) continue;
            return [Text(seed), Text((ulong)i + 1), failure.Checker, failure.Message, Text(result.Hash)];
        }

        return null;
    }

    /// <summary>The small plan of a failing seed as text, and the number of its items.</summary>
    public static (string Plan, int Items) Shrink(string profile, ulong seed, TimeSpan within)
    {
        var shrunk = AllProfiles.Named(profile)!.Draw(seed).Shrink(within)!;
        return (shrunk.Plan.Write(), shrunk.Items);
    }

    internal static MutantDeath Of(string[] texts) => new(
        ulong.Parse(texts[0], CultureInfo.InvariantCulture),
        long.Parse(texts[1], CultureInfo.InvariantCulture),
        texts[2],
        texts[3],
        ulong.Parse(texts[4], CultureInfo.InvariantCulture));

    private static string Text(ulong value) => value.ToString(CultureInfo.InvariantCulture);
}
