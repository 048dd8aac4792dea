using System.Diagnostics;
using System.Text;
using Hyperscale.Det.Foundations.Replication;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Protocol;

namespace Hyperscale.Det.Sim.Search.Records;

/// <summary>A step that a node or another machine has just taken.</summary>
/// <param name="At">The time of the world.</param>
/// <param name="Now">The time on the machine's own clock.</param>
public sealed record SeenStep(string Node, object Machine, Instant At, Instant Now, object Input)
{
    public const string Threw = nameof(Threw);

    /// <summary>From 1. Traces, pages, stories and <c>--break-at</c> count alike.</summary>
    public long Number { get; init; }

    public string Verdict { get; init; } = Threw;

    public Instant NextDeadline { get; init; } = Instant.Never;

    public IReadOnlyList<Emitted> Effects { get; init; } = [];

    /// <summary>What the machines within it have emitted.</summary>
    public IReadOnlyList<Emitted> Inner { get; init; } = [];

    /// <summary>The line of source that has decided on an effect. A node only bundles the messages and the
    /// writes of its replicas, so those have the replica's line.</summary>
    public string? FindLine(Emitted emitted)
    {
        var ofReplica = Inner.FirstOrDefault(inner => (emitted.Effect, inner.Effect) switch
        {
            (NodeEffect.Send { Message: Message.Replication } all, VsrEffect.Send send) => all.To == send.To,
            (NodeEffect.Append, VsrEffect.Persist) => true,
            _ => false,
        });
        return ofReplica.Line ?? emitted.Line;
    }
}

/// <summary>Numbers the steps of one run, and gives them to its trace, its page and its debugger.</summary>
public sealed class StepWatcher
{
    private static readonly TimeSpan DebuggerWithin = TimeSpan.FromMinutes(10);

    private readonly EmitLines _lines = new();

    // The step that has begun and not ended.
    private SeenStep? _open;

    /// <summary>Null if nobody reads it.</summary>
    public TextWriter? Trace { get; init; }

    /// <summary>Whether the trace leaves out the steps of whole nodes, which are long.</summary>
    public bool IsBrief { get; init; }

    /// <summary>The number of the step before which a debugger stops.</summary>
    public long? BreakAt { get; init; }

    /// <summary>Gets each step.</summary>
    public Action<SeenStep>? Seen { get; init; }

    public long Count { get; private set; }

    /// <summary>For a cluster, which calls the other methods.</summary>
    public ClusterWatcher Cluster => field ??= new ClusterWatcher(this);

    /// <summary>The trace of a world that only writes text. Each line without an indent is a step.</summary>
    public TextWriter Lines => field ??= new LineWriter(OnLine);

    /// <summary>Null if nobody needs the causes of steps, or a page.</summary>
    internal RunRecord? Record { get; init; }

    /// <summary>What has caused the next step, if its world knows that.</summary>
    internal Cause NextCause { get; set; } = Cause.None;

    /// <summary>The last step, as the cause of a later one.</summary>
    internal Cause Last { get; private set; } = Cause.None;

    /// <summary>The event of the world that is under way.</summary>
    internal object? Event { get; set; }

    private bool NeedsLines => Trace is not null || Seen is not null || Record is not null;

    /// <summary>Returns whether the caller must stop in the debugger.</summary>
    public bool OnInput(SeenStep step, IOutbox outbox)
    {
        _open = step;
        if (NeedsLines) _lines.Begin(step.Machine, outbox);
        return StopsBefore(Count + 1);
    }

    public void OnStep(string verdict, IEnumerable<object> effects, Instant nextDeadline)
    {
        var (outer, inner) = NeedsLines ? _lines.End(effects) : ([], []);
        var step = _open! with { Verdict = verdict, Effects = outer, Inner = inner };
        Add(step with { NextDeadline = nextDeadline });
    }

    /// <summary>The step that has begun does not count, because the world has caught its error.</summary>
    public void Withdraw() => _open = null;

    /// <summary>The run has ended. Adds its last step if that has thrown.</summary>
    public void End()
    {
        if (_open is not null) Add(_open with { Inner = _lines.End([]).Inner });
    }

    private void Add(SeenStep step)
    {
        step = step with { Number = ++Count };
        if (!IsBrief || step.Input is not NodeInput) Trace?.Write(TraceText.Of(step, Event));
        Last = new Cause(Record?.Add(step, NextCause) ?? -1, -1);
        (_open, NextCause) = (null, Cause.None);
        Seen?.Invoke(step);
    }

    private void OnLine(string line)
    {
        var isStep = line is not ("" or [' ', ..]) && !line.StartsWith("FAILED ", StringComparison.Ordinal);
        if (isStep && StopsBefore(++Count)) Debugger.Break();
        Trace?.Write(isStep ? $"step {Count}: {line}\n" : $"{line}\n");
    }

    private bool StopsBefore(long number)
    {
        if (number != BreakAt) return false;
        if (Debugger.IsAttached) return true;
        Console.Error.WriteLine(
            $"step {number} is next; attach a debugger to process {Environment.ProcessId}, or press Ctrl-C");
        var began = Stopwatch.GetTimestamp();
        while (!Debugger.IsAttached && Stopwatch.GetElapsedTime(began) < DebuggerWithin) Thread.Sleep(100);
        if (Debugger.IsAttached) return true;
        Console.Error.WriteLine($"no debugger came within {DebuggerWithin.Minutes} minutes; the run goes on");
        return false;
    }
}

/// <summary>Hands over each whole line of a text.</summary>
internal sealed class LineWriter(Action<string> take) : TextWriter
{
    private readonly StringBuilder _line = new();

    public override Encoding Encoding => Encoding.Unicode;

    public override void Write(char value)
    {
        if (value != '\n')
        {
            _line.Append(value);
            return;
        }

        var line = _line.ToString().TrimEnd();
        _line.Clear();
        take(line);
    }
}
