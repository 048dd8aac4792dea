using Hyperscale.Det.Sim.Mutation;
using Hyperscale.Det.Sim.Studies.Costs;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Hyperscale.Det.Tests.Sim.Studies;

/// <summary>Work follows the change, not the queue. It is counted in calls and rounds of loops,
/// so every machine gets the same figures.</summary>
[Slow]
public sealed class QueueCostsTests(ITestOutputHelper output)
{
    private static readonly Lazy<MutatedSimulator> Counting = new(() => new MutatedSimulator(
        MutantCompiler.Rewritten(AddCounters, () => 0, out var fault)
        ?? throw new InvalidDataException(fault)));

    [Fact]
    public void Ten_times_the_workers_and_jobs_are_little_more_than_ten_times_the_work() => Assert.InRange(
        Count(nameof(QueueCosts.MeasureManager), 100), 1, 15 * Count(nameof(QueueCosts.MeasureManager), 10));

    [Fact]
    public void Datacenters_that_waiting_jobs_cannot_use_add_little_to_the_work_for_each_job()
    {
        Assert.InRange(CountForJobs(datacenters: 20), 1, 2 * CountForJobs(datacenters: 2));

        long CountForJobs(int datacenters) => Count(nameof(QueueCosts.MeasureGate), datacenters, 100)
            - Count(nameof(QueueCosts.MeasureGate), datacenters, 10);
    }

    [Fact]
    public void A_short_job_costs_no_more_messages_beside_ten_times_as_many_waiting_jobs() =>
        Assert.InRange(QueueCosts.CountMessages(waiting: 100), 1, QueueCosts.CountMessages(10) + 2);

    private static string AddCounters(SyntaxTree file) => MutantSwitches.Inserted(
        file.GetText().ToString(),
        0,
        file.GetRoot().DescendantNodes().SelectMany(node => node switch
        {
            WhileStatementSyntax or ForStatementSyntax or CommonForEachStatementSyntax =>
                MutantSwitches.Before(
                    node.ChildNodes().OfType<StatementSyntax>().Single(), $"{MutantSwitches.Hit(0)};"),
            MethodDeclarationSyntax { Body: { } body } =>
                [(body.OpenBraceToken.Span.End, $"{MutantSwitches.Hit(0)};")],
            _ => [],
        }));

    private long Count(string method, params object[] sizes)
    {
        var (simulator, rounds) = (Counting.Value, 0L);
        var clock = () => new TimeSpan(rounds += simulator.TakeHits()[0]);
        var work = ((TimeSpan)simulator.Call(typeof(QueueCosts), method, [.. sizes, clock])!).Ticks;
        output.WriteLine($"{method}({string.Join(", ", sizes)}): {work}");
        return work;
    }
}
