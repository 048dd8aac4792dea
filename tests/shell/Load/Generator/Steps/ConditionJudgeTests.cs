using Hyperscale.Det.Kernel;
using Hyperscale.Det.Tests.Shell.Load.Generator.Http;
using Hyperscale.Det.Tests.Shell.Load.Targets;

namespace Hyperscale.Det.Tests.Shell.Load.Generator.Steps;

/// <summary>Generated conditions, each with what C# makes of the same expression. The target's log says which
/// steps ran.</summary>
public sealed class ConditionJudgeTests
{
    private static readonly string[] Words =
        ["a", "and", "x or y", "", "not", "1 < 2", "it's", "50%", "a==b"];

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    [InlineData(4)]
    public void A_step_runs_exactly_when_its_condition_holds(ulong seed)
    {
        var rng = new Rng(seed);
        var conditions = Enumerable.Range(0, 64).Select(_ => Any(rng, depth: 3)).ToList();
        var rows = Enumerable.Range(0, 12)
            .Select(id => new Row(id, rng.Between(-3, 12), rng.Between(1, 4), rng.Pick(Words))).ToList();
        var target = new VirtualTarget(_ => ScriptedResponse.Ok);

        var stats = target.RunJob(
            WholeJobs.OncePerRow(conditions.Select((condition, step) =>
                new { url = $"${{TARGET}}/{step}/${{row.Id}}", @if = condition.Text })),
            rows);

        var got = target.Requests.Select(request => request.Line.Split(' ')[1].Split('/'))
            .ToLookup(path => path[1], path => path[2]);
        Cases.AssertSame(
            [.. conditions.Select(condition => condition.Text)],
            [.. conditions.Select(one => string.Join(' ', rows.Where(one.Holds).Select(row => row.Id)))],
            [.. conditions.Select((_, step) => string.Join(' ', got[$"{step}"]))]);
        Assert.Equal(target.Requests.Count, stats.Requests);
    }

    /// <param name="depth">Of <c>and</c>, <c>or</c> and <c>not</c>.</param>
    private static Condition Any(Rng rng, int depth)
    {
        if (depth == 0 || rng.Chance(1, 3)) return Comparison(rng);
        var (a, b) = (Any(rng, depth - 1), Any(rng, depth - 1));
        return rng.Below(3) switch
        {
            0 => new($"{a.Text} {rng.Pick(["or", "OR", "||"])} {b.Text}", r => a.Holds(r) || b.Holds(r), 0),
            1 => new(
                $"{a.Within(1)} {rng.Pick(["and", "&&"])} {b.Within(1)}", r => a.Holds(r) && b.Holds(r), 1),
            _ => new($"{rng.Pick(["not ", "!"])}{a.Within(2)}", r => !a.Holds(r), 2),
        };
    }

    private static Condition Comparison(Rng rng)
    {
        var (n, word, gap) = (rng.Between(0, 5), rng.Pick(Words), rng.Pick([" ", " ", ""]));
        return rng.Below(10) switch
        {
            0 => new($"${{row.N}}{gap}<{gap}{n}", r => r.N < n),
            1 => new($"${{row.N}}{gap}>={gap}${{row.M}}", r => r.N >= r.M),
            2 => new($"{n}.5{gap}>{gap}${{row.N}}", r => n + 0.5 > r.N),
            3 => new($"${{row.N}}{gap}<={gap}-{n}", r => r.N <= -n),
            4 => new($"${{row.Id}}{gap}%{gap}{n + 1}{gap}=={gap}0", r => r.Id % (n + 1) == 0),
            5 => new($"(${{row.Id}} % ${{row.M}}){gap}!={gap}1", r => r.Id % r.M != 1),
            6 => new($"${{row.Word}}{gap}=={gap}\"{word}\"", r => r.Word == word),
            7 => new($"'${{row.Word}}'{gap}!={gap}a", r => r.Word != "a"),
            8 => new($"${{run}}{gap}=={gap}{n}", r => r.Id + 1 == n),
            _ => new("${row.Word}", r => r.Word != ""),
        };
    }

    private sealed record Row(int Id, long N, long M, string Word);

    /// <param name="Binding">How closely its outer operator binds.</param>
    private sealed record Condition(string Text, Func<Row, bool> Holds, int Binding = 2)
    {
        public string Within(int binding) => Binding < binding ? $"({Text})" : Text;
    }
}
