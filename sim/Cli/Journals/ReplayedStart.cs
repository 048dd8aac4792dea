using System.Diagnostics;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Nodes.Journals;
using Hyperscale.Det.Sim.Search.Records;

namespace Hyperscale.Det.Sim.Cli.Journals;

/// <summary>Gives a new node the inputs of one real process, and compares each step.</summary>
/// <remarks>It goes on after a different state, because another build may only store things differently. It
/// stops after different effects, because later inputs answer the recorded ones.</remarks>
/// <param name="begin">Where this start begins on the time line of the journal.</param>
public sealed class ReplayedStart(
    JournalEntry.Opened opened, INode node, Instant begin, long stepsBefore, StepWatcher watcher)
{
    private static readonly TimeSpan HangsAfter = TimeSpan.FromSeconds(30);

    private readonly List<Finding> _findings = [];
    private readonly Outbox<NodeEffect> _outbox = new();
    private INode? _node = node;
    private StepFingerprints? _fingerprints;
    private JournalEntry.Given? _given;
    private Instant _now;
    private long _lastEqualState;

    public JournalEntry.Opened Opened { get; } = opened;

    public WallTime? StartedAt { get; private set; }

    /// <summary>Time of the last step, on the time line of the journal.</summary>
    public Instant At => begin + (_now - Instant.Zero);

    public long Steps { get; private set; }

    /// <summary>Number of the last step, counted over the whole journal.</summary>
    public long LastStep => stepsBefore + Steps;

    /// <summary>Steps with the recorded verdict and effects.</summary>
    public long EqualSteps { get; private set; }

    public long EqualStates { get; private set; }

    /// <summary>How the record of this process ends.</summary>
    public string Ending { get; private set; } = "the node was killed, still runs, or could not write";

    public IReadOnlyList<Finding> Findings => _findings;

    /// <summary>False if the entry cannot follow the last one.</summary>
    internal bool TryTake(JournalEntry entry)
    {
        switch (entry)
        {
            case JournalEntry.Given given when _given is null:
                _given = given;
                if (given.Input is NodeInput.Started started) StartedAt = started.Wall;
                if (given.Input is NodeInput.Shutdown) Ending = "the node was stopped";
                return StartedAt is not null;
            case JournalEntry.Stepped or JournalEntry.Threw when _given is not null:
                if (entry is JournalEntry.Threw threw) Ending = $"the node threw {threw.Error}";
                Step(entry);
                return true;
            case JournalEntry.Filled:
                _given = null;
                Ending = "the journal reached its size limit, its time limit, or a job with a secret";
                return true;
            default:
                return false;
        }
    }

    internal void End()
    {
        if (_given is not null)
        {
            Ending = $"the record stops inside a step, on {Name(_given.Input)}";
            // The step may be the one that hung the node.
            if (!Task.Run(() => Step(null)).Wait(HangsAfter))
            {
                Find($"step {LastStep}: the node has not ended this step after {HangsAfter.Seconds} s", null);
                _node = null;
            }
        }

        if (Steps > 0 && _node is not null && ErrorOf(_node.CheckInvariants) is { } error)
            Find($"after step {LastStep}: the state is inconsistent: {error.Message}", error);
        (_node, _fingerprints) = (null, null);
    }

    private void Step(JournalEntry? recorded)
    {
        var given = _given!;
        _given = null;
        if (_node is not { } running) return;
        Steps++;
        _now = given.Now;
        _outbox.Clear();
        NodeVerdict? verdict = null;
        var error = ErrorOf(() =>
        {
            if (watcher.OnInput(new(Opened.Id.Name, running, At, _now, given.Input), _outbox))
                Debugger.Break();
            verdict = running.Step(given.Input, given.Now, _outbox);
        });
        if (verdict is null) watcher.End();
        else watcher.OnStep($"{verdict}", _outbox.Effects, running.NextDeadline);
        if (Difference(recorded, verdict, error) is { } difference)
        {
            Find($"{Name(given)}: {difference}", error);
            _node = null;
        }
        else if (recorded is JournalEntry.Stepped stepped)
        {
            EqualSteps++;
            if (stepped.State is { } state && _findings.Count == 0) CompareState(running, state, given);
        }
    }

    private string? Difference(JournalEntry? recorded, NodeVerdict? verdict, Exception? error)
    {
        var threw = error is null ? null : JournalEntry.Threw.Of(error);
        return (recorded, threw) switch
        {
            (_, { }) when threw == recorded => $"the node throws as recorded: {threw.Error}",
            (_, { }) => $"the node throws what the journal does not have: {threw.Error}",
            (JournalEntry.Threw, _) => "the node does not throw, but the recorded one did",
            (JournalEntry.Stepped stepped, _) when stepped.Verdict != verdict =>
                $"the verdict is {verdict}, but the journal has {stepped.Verdict}",
            (JournalEntry.Stepped stepped, _)
                when stepped.Effects != (_fingerprints ??= new()).OfEffects(_outbox) =>
                "the effects differ from the journal; here they are: " + string.Join(", ", _outbox.Effects
                    .CountBy(effect => StepItem.OfEffect(effect).Kind)
                    .Select(kind => $"{kind.Value} {kind.Key}")
                    .DefaultIfEmpty("none")),
            _ => null,
        };
    }

    private void CompareState(INode running, ulong recorded, JournalEntry.Given given)
    {
        var state = StepFingerprints.OfState(running);
        if (state == recorded)
        {
            (EqualStates, _lastEqualState) = (EqualStates + 1, LastStep);
            return;
        }

        var since = _lastEqualState > 0 ? $"; it was equal after step {_lastEqualState}" : "";
        Find($"{Name(given)}: the state is {state:x16}, but the journal has {recorded:x16}{since}", null);
    }

    private void Find(string text, Exception? error) =>
        _findings.Add(new Finding(At, text, error?.StackTrace ?? ""));

    private string Name(JournalEntry.Given given) => $"step {LastStep} at {At}, {Name(given.Input)}";

    private static string Name(NodeInput input) =>
        StepItem.OfInput(input).Kind + (input is NodeInput.Received received ? $" from {received.From}" : "");

    private static Exception? ErrorOf(Action ofNode)
    {
        try
        {
            ofNode();
            return null;
        }
        // A node must not throw. So every exception is a result of the replay.
        catch (Exception e)
        {
            return e;
        }
    }
}

/// <summary>A difference from the journal, or a failure of the node.</summary>
public sealed record Finding(Instant At, string Text, string StackTrace);
