using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Hyperscale.Det.Sim.Mutation;

/// <summary>One way out of an <c>if</c> or a <c>switch</c>.</summary>
internal sealed record Branch(string File, int Line, string Way, bool IsTaken = false);

/// <summary>Finds the branches of core and the load generator that seeds take.</summary>
internal static class BranchCoverage
{
    public static IReadOnlyList<Branch> Of(IEnumerable<Trial> trials, int jobs)
    {
        var branches = new List<Branch>();
        var images =
            MutantCompiler.Rewritten(file => Counted(file, branches), () => branches.Count, out var fault)
            ?? throw new InvalidDataException($"the sources do not compile with counters: {fault}");
        var simulators = Enumerable.Range(0, jobs).Select(_ => new MutatedSimulator(images)).ToList();
        MutatedSimulator.Share(simulators, trials, (simulator, trial) => simulator.Run(trial));
        var hits = simulators.ConvertAll(simulator => simulator.TakeHits());
        return [.. branches.Select(
            (branch, i) => branch with { IsTaken = hits.Exists(one => one[i + 1] > 0) })];
    }

    private static string Counted(SyntaxTree file, List<Branch> branches)
    {
        // Inner nodes come first, so that their closing texts do too.
        var nodes = file.GetRoot().DescendantNodes(node => !MutantSites.IsLeftOut(node)).Reverse();
        return MutantSwitches.Inserted(file.ToString(), 0, [.. nodes.SelectMany(CountersOf)]);

        IEnumerable<(int At, string Text)> CountersOf(SyntaxNode node) => node switch
        {
            IfStatementSyntax { Else: var other } choice =>
            [
                .. MutantSwitches.Before(choice.Statement, $"{Hit(choice, "true")};"),
                .. other is null
                    ? [(choice.Span.End, $" else {Hit(choice, "false")};")]
                    : MutantSwitches.Before(other.Statement, $"{Hit(choice, "false")};"),
            ],
            SwitchSectionSyntax { Statements: [not ThrowStatementSyntax and var first, ..] } =>
                MutantSwitches.Before(first, $"{Hit(node, "case")};"),
            SwitchExpressionArmSyntax { Expression: not ThrowExpressionSyntax, WhenClause: var clause } arm =>
                clause is null
                    ? [(arm.Pattern.Span.End, $" when {Hit(arm, "case")}")]
                    : [(clause.Condition.SpanStart, "("), (clause.Span.End, $") && {Hit(arm, "case")}")],
            _ => [],
        };

        string Hit(SyntaxNode node, string way)
        {
            branches.Add(
                new Branch(file.FilePath, file.GetLineSpan(node.Span).StartLinePosition.Line + 1, way));
            return MutantSwitches.Hit(branches.Count);
        }
    }
}
