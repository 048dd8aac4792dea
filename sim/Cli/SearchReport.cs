using System.Diagnostics;
using System.Globalization;
using Hyperscale.Det.Sim.Search.Exhaustive;

namespace Hyperscale.Det.Sim.Cli;

/// <summary>Searches the states of a model and prints the result.</summary>
internal static class SearchReport
{
    /// <summary>Returns the exit code.</summary>
    /// <param name="nodes">What the nodes of the model are called.</param>
    /// <param name="reached">Says after the search how many states tested something.</param>
    public static int Run<TState>(IModel<TState> model, int statesMax, string nodes, Func<string> reached)
    {
        var watch = Stopwatch.StartNew();
        var result = new StateSearch<TState>(model).Run(statesMax);
        var seconds = watch.Elapsed.TotalSeconds;
        foreach (var step in result.Way) Console.WriteLine($"    {step}");
        var end = result.Violation is not null ? $"broken: {result.Violation}"
            : result.IsComplete ? "exhausted: every state within the bounds"
            : "bounded: there are more states";
        Console.WriteLine(string.Create(
            CultureInfo.InvariantCulture,
            $"{result.States} states, {reached()}; "
            + $"{result.LocalStates} states of single {nodes}; {result.Transitions} transitions; "
            + $"depth {result.Depth}; {seconds:F1} s, {result.States / seconds:F0} states/s"));
        Console.WriteLine(end);
        return result.Violation is null ? SimCommands.Ok : SimCommands.Failed;
    }
}
