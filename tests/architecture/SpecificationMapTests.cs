using System.Text.RegularExpressions;

namespace Hyperscale.Det.Tests.Architecture;

/// <summary>The comments of the modules in <c>tla/</c> map each action to code that exists.</summary>
public sealed partial class SpecificationMapTests
{
    public static TheoryData<string> Modules =>
        ["PerJobVsr", "Idempotency", "RetryBudget", "BestEffort", "TotalLoad"];

    [Theory]
    [MemberData(nameof(Modules))]
    public void The_methods_and_types_that_a_module_is_mapped_to_exist(string module) => Rule.IsKept(
        CodeIn(Module(module)).Where(name => !CodeNames.Exists(name))
            .Select(name => $"{module}.tla names {name}, which the code does not have"));

    [Theory]
    [MemberData(nameof(Modules))]
    public void Every_action_names_its_code(string module) => Rule.IsKept(
        from action in NextOf(module)
        let comment = CommentOf(module, action)
        where !CodeIn(comment).Any()
            && !comment.Contains("Only with a broken rule", StringComparison.Ordinal)
        select $"{action} of {module}.tla needs a comment 'Code: Type.Method'");

    [Theory]
    [MemberData(nameof(Modules))]
    public void Every_invariant_says_what_breaks_it(string module) => Rule.IsKept(
        from invariant in Invariants(module)
        where !CommentOf(module, invariant).Contains("Broken if", StringComparison.Ordinal)
        select $"{invariant} of {module}.tla needs a comment 'Broken if ...'");

    [Fact]
    public void A_name_that_is_not_there_is_noticed()
    {
        Assert.True(CodeNames.Exists("VsrReplica.OnPrepare"));
        Assert.False(CodeNames.Exists("VsrReplica.OnPrepared"));
        Assert.False(CodeNames.Exists("VsrReplicas.OnPrepare"));
        Assert.Contains("RecvPrepare", NextOf("PerJobVsr"));
        Assert.Contains("VsrReplica.OnPrepare", CodeIn(CommentOf("PerJobVsr", "RecvPrepare")));
        Assert.Empty(CommentOf("PerJobVsr", "Init"));
    }

    private static IEnumerable<string> NextOf(string module)
    {
        var text = Module(module);
        var from = text.IndexOf("\nNext ==", StringComparison.Ordinal);
        var next = text[from..text.IndexOf("\nSpec ==", StringComparison.Ordinal)];
        return Action().Matches(next).Select(match => match.Groups[1].Value);
    }

    private static IEnumerable<string> Invariants(string module) =>
        Directory.EnumerateFiles(Path.Combine(Repository.Root, "tla"), $"{module}-*.cfg")
            .SelectMany(File.ReadAllLines)
            .Where(line => line.StartsWith("INVARIANT ", StringComparison.Ordinal))
            .Select(line => line["INVARIANT ".Length..])
            .Distinct();

    /// <summary>The lines of comment right above a definition.</summary>
    private static string CommentOf(string module, string name) =>
        Definition().Matches(Module(module)).Single(match => match.Groups[2].Value == name).Groups[1].Value;

    private static string Module(string module) =>
        File.ReadAllText(Path.Combine(Repository.Root, "tla", module + ".tla"));

    private static IEnumerable<string> CodeIn(string text) => Code().Matches(text).SelectMany(match =>
        match.Groups[1].Value.Split([',', ' '], StringSplitOptions.RemoveEmptyEntries));

    [GeneratedRegex(@"^\\\* (?:Code|Also checked by): (.*)$", RegexOptions.Multiline)]
    private static partial Regex Code();

    [GeneratedRegex(@"((?:^\\\*.*\n)*)^(\w+)(?:\([\w, ]+\))? ==", RegexOptions.Multiline)]
    private static partial Regex Definition();

    [GeneratedRegex(@"(?:\\/|Next ==) (\w+)")]
    private static partial Regex Action();
}
