using System.Globalization;
using System.Text;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Sim.Checkers;
using Hyperscale.Det.Sim.Cluster;
using Hyperscale.Det.Sim.Cluster.Plans;
using Hyperscale.Det.Sim.Engine;

namespace Hyperscale.Det.Tests.Sim.Transcripts;

/// <summary>Writes down what each node gets (<c>&lt;-</c>) and does (<c>-&gt;</c>) in a scenario.</summary>
/// <remarks>Leaves out heartbeats, replication and reports of progress, and counts repeated
/// steps.</remarks>
internal sealed class Transcript : ITrace
{
    private const int ColumnsMax = 110;

    // Where the arrows begin, after the time and the node.
    private const int Indent = 26;

    private readonly StringBuilder _text = new();
    private readonly SortedDictionary<NodeId, (string Step, int Again)> _last = [];
    private readonly StepText _steps;
    private readonly Queue<(Duration At, string Text)> _faults;

    private Transcript(Plan plan)
    {
        _steps = new StepText(new JobNames(plan));
        _faults = new(FaultText.Of(plan).OrderBy(fault => fault.At));
    }

    /// <summary>Runs a scenario, with all checkers.</summary>
    public static string Of(Scenario scenario)
    {
        var transcript = new Transcript(scenario.Plan);
        var world = new World(scenario.Plan, AllCheckers.Create(), trace: transcript);
        world.RunUntil(Instant.Zero + Scenario.Begin + scenario.Length);
        foreach (var node in transcript._last.Keys.ToList()) transcript.TellRepeats(node);
        return $"{scenario.Intro}\n\n{transcript._text}";
    }

    public void OnEvent(Instant at, SimEvent simEvent)
    {
        while (_faults.TryPeek(out var fault) && Instant.Zero + fault.At <= at)
            Line(Instant.Zero + _faults.Dequeue().At, $"-- {fault.Text} --");
    }

    public void OnStep(SimHost host, NodeInput input, NodeVerdict verdict, Outbox<NodeEffect> effects)
    {
        var at = host.Clock.WorldAt(host.LocalNow);
        var done = _steps.Of(host.Node!, effects).ToList();
        if (at < Instant.Zero + Scenario.Begin) return;
        if (_steps.Of(input) is not { } came)
        {
            if (done.Count == 0) return;
            came = StepText.Hidden(input);
        }

        var answer = verdict == NodeVerdict.Accepted ? "" : $" ({Words.Of(verdict)})";
        var step = string.Join('\n', done.Select(one => Wrapped($"-> {one}"))
            .Prepend(Wrapped($"<- {came}{answer}").TrimStart()));
        if (_last.TryGetValue(host.Id, out var last) && last.Step == step)
        {
            _last[host.Id] = (step, last.Again + 1);
            return;
        }

        TellRepeats(host.Id);
        _last[host.Id] = (step, 0);
        Line(at, $"{host.Id,-14}  {step}");
    }

    public void OnNote(Instant at, string note)
    {
        // Starts and crashes are steps and faults.
    }

    private void TellRepeats(NodeId node)
    {
        if (!_last.TryGetValue(node, out var last) || last.Again == 0) return;
        var times = last.Again == 1 ? "once more" : $"{last.Again} more times";
        _text.Append(CultureInfo.InvariantCulture, $"{"",8}  {node,-14}  (the same {times})\n");
        _last[node] = (last.Step, 0);
    }

    private static string Wrapped(string text)
    {
        var lines = new StringBuilder().Append(' ', Indent - 1);
        var column = Indent - 1;
        foreach (var word in text.Split(' '))
        {
            if (column + 1 + word.Length > ColumnsMax)
            {
                column = Indent + 2;
                lines.Append('\n').Append(' ', column);
            }

            lines.Append(' ').Append(word);
            column += 1 + word.Length;
        }

        return lines.ToString();
    }

    private void Line(Instant at, string text)
    {
        var since = (at - Instant.Zero - Scenario.Begin).Nanoseconds / 1_000_000_000m;
        _text.Append(CultureInfo.InvariantCulture, $"{since,8:F3}  {text}\n");
    }
}
