using System.Text.RegularExpressions;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Sim.Engine;
using Hyperscale.Det.Sim.Search.Records;

namespace Hyperscale.Det.Sim.Search.Runs;

/// <summary>What the output of a failed seed or schedule ends with: the broken rule, its causes, and the
/// commands that go on from there.</summary>
public sealed partial class FailureStory
{
    /// <summary>The steps that a page has by default.</summary>
    public const int PageSteps = 200_000;

    private const int StepsMax = 30;
    private const int FaultsMax = 10;
    private const int FramesMax = 5;
    private const int NotesMax = 3;
    private const int LineMax = 260;

    // To read the states of more steps would take too long.
    private const int SearchedSteps = 20_000;

    private readonly Queue<string> _steps = [];

    // The last lines of the trace. That of a cluster has only what rules and hosts remark.
    private readonly List<string> _notes = [];
    private StepWatcher? _watcher;
    private CauseChain? _causes;

    /// <summary>Gets each line at once; null if nobody reads along.</summary>
    internal Action<string>? Reader { get; init; }

    /// <summary>The cluster and its jobs; empty if the command that repeats the run names them.</summary>
    internal List<string> Setup { get; set; } = [];

    internal List<(Instant At, string Text)> Faults { get; } = [];

    public void AddStep(string step)
    {
        Reader?.Invoke(step);
        _steps.Enqueue(Clip(step));
        if (_steps.Count > StepsMax) _steps.Dequeue();
    }

    /// <summary>A step that is also told if it is not among the last ones.</summary>
    public void AddFault(Instant at, string fault)
    {
        ListFault(at, fault);
        AddStep($"{StepWords.FormatTime(at)} {fault}");
    }

    /// <summary>A fault that is no step.</summary>
    public void ListFault(Instant at, string fault) => Faults.Add((at, fault));

    /// <summary>A watcher that tells the story the steps of one run.</summary>
    /// <param name="steps">How many the run has; 0 if it is short.</param>
    /// <param name="findsCauses">That makes the run many times slower.</param>
    public StepWatcher Watch(long steps = 0, bool findsCauses = true)
    {
        var record = new RunRecord(Instant.Zero, int.MaxValue) { FirstNumber = steps - SearchedSteps };
        _causes = findsCauses ? new CauseChain(record) : null;
        return _watcher = new StepWatcher
        {
            Trace = new LineWriter(OnLine),
            IsBrief = true,
            Record = findsCauses ? record : null,
            Seen = OnStep,
        };
    }

    /// <param name="command">Repeats the run; null if the caller cannot know it.</param>
    public void Write(TextWriter output, RunFailure failure, string? command)
    {
        _watcher?.End();
        output.WriteLine($"broken: {failure.Message}");
        var frames = ListFrames(failure.Detail);
        WriteList(null, frames);
        WriteList("the cluster:", Setup);
        WriteList(
            Faults.Count > FaultsMax ? $"the last {FaultsMax} of {Faults.Count} faults:" : "the faults:",
            [.. Faults.TakeLast(FaultsMax)
                .Select(one => Clip($"{StepWords.FormatTime(one.At)} {one.Text}"))]);
        var causes = _causes is { IsEmpty: false } chain
            ? chain.Tell(failure.Message, _watcher!.Cluster.IsInStep, isThrown: frames.Count > 0)
                .Prepend(("notes:", _notes))
            : [("the last steps:", [.. _steps])];
        foreach (var (title, lines) in causes) WriteList(title, lines);
        if (command is null) return;
        WriteList("to repeat it; add --break-at STEP for a debugger:", [command]);
        if (_watcher?.Record is { Steps: [var first, ..] })
        {
            var from = _watcher.Count > PageSteps ? $" --html-from {first.At / 1_000_000}" : "";
            WriteList("to see it as a page:", [$"{command} --html run.html{from}"]);
        }

        if (FailureLine.ToShrink(command) is { } shrink) WriteList("to make it smaller:", [shrink]);

        void WriteList(string? title, IReadOnlyCollection<string> lines)
        {
            if (title is not null && lines.Count > 0) output.WriteLine(title);
            foreach (var line in lines) output.WriteLine($"    {line}");
        }
    }

    // A trace ends with the broken rule, which a story tells first.
    private void OnLine(string line)
    {
        if (line.Contains("FAILED ", StringComparison.Ordinal)) return;
        AddStep(line);
        _notes.Add(Clip(line));
        if (_notes.Count > NotesMax) _notes.RemoveAt(0);
    }

    // The trace has the steps of other machines.
    private void OnStep(SeenStep step)
    {
        if (step.Input is not NodeInput) return;
        if (_causes is not null) _causes.Add(step);
        else if (!StepWords.IsIdle(step)) AddStep(StepWords.Describe(step));
    }

    private static string Clip(string line) => line.Length <= LineMax ? line : $"{line[..LineMax]}...";

    /// <summary>Where a machine has thrown. The frames of the simulator would only hide that.</summary>
    private static List<string> ListFrames(string stack)
    {
        var first = stack.Split("--- End of inner exception")[0];
        if (first == stack && stack.Contains(nameof(CheckFailedException), StringComparison.Ordinal))
            return [];
        return
        [
            .. Frame().Matches(first).SkipWhile(frame => frame.Groups[1].Value.Contains(".Invariant."))
                .TakeWhile((frame, i) => i == 0 || !frame.Groups[1].Value.Contains(".Det.Sim."))
                .Take(FramesMax).Select(frame => $"at {frame.Groups[1]}{frame.Groups[2]}"),
        ];
    }

    [GeneratedRegex(@"^\s+at (Hyperscale\.[^(\r\n]+)\(.*?\)( in [^\r\n]+)?\r?$", RegexOptions.Multiline)]
    private static partial Regex Frame();
}
