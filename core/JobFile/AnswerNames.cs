using System.Collections.Immutable;
using Hyperscale.Det.Scenarios;
using Hyperscale.Det.Scenarios.Bodies;

namespace Hyperscale.Det.JobFile;

/// <summary>The words of the job file for the choices of checks, extracts and streams.</summary>
internal static class AnswerNames
{
    /// <summary>In the order of <see cref="NumberRelation"/>.</summary>
    public static readonly ImmutableArray<string> Comparisons = ["above", "atLeast", "below", "atMost"];

    /// <summary>In the order of <see cref="StreamFormat"/>.</summary>
    public static readonly ImmutableArray<string> Formats = ["events", "lines", "chunks"];

    public static string Of(MatchChoice choice) => choice switch
    {
        MatchChoice.First => "first",
        MatchChoice.Last => "last",
        MatchChoice.Random => "random",
        MatchChoice.All => "all",
        MatchChoice.Any => "any",
    };
}
