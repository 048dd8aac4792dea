using System.Text;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Protocol;

namespace Hyperscale.Det.Sim.Cli.Pages;

/// <summary>Everything that a page shows of one run or journal. Times are in microseconds.</summary>
/// <param name="from">Earlier steps are left out.</param>
/// <param name="stepsMax">Later steps are left out.</param>
internal sealed class RunRecord(Instant from, int stepsMax)
{
    public const string Threw = nameof(Threw);

    private readonly StringBuilder _shape = new();

    public Instant From => from;

    public OrderedDictionary<NodeId, Lane> Lanes { get; } = [];

    /// <summary>The inputs and effects of each node, by their kind.</summary>
    public OrderedDictionary<(NodeId Node, string Kind, Topic Topic, Type Type), WatchedValue> Subjects
    {
        get;
    } = [];

    /// <summary>What steps have in common: "lane verdict input effect effect ...". An input or effect is
    /// "subject:peer". The input is "-" if it is the message of the step's cause.</summary>
    public OrderedDictionary<string, bool> Shapes { get; } = [];

    public List<(long At, int Shape, Cause Cause)> Steps { get; } = [];

    /// <summary>Messages that waited for the disk, and the step before which they left; -1 if they never
    /// did.</summary>
    public Dictionary<Cause, int> Held { get; } = [];

    public List<Mark> Marks { get; } = [];

    public long StepsBefore { get; private set; }

    public long StepsAfter { get; private set; }

    public void AddLane(NodeId node, NodeRole role, string datacenter)
    {
        var causes = new LocalCauses();
        Lanes.TryAdd(node, new Lane(
            role, datacenter, new WatchedValue(role, time => causes.OnTime(time, Steps.Count)), causes));
    }

    /// <summary>Adds a step and returns its index; -1 if it is left out.</summary>
    /// <param name="sent">The effect that sent the input, if that is known.</param>
    public int Add(SeenStep step, Cause sent)
    {
        var lane = Lanes[step.Node.Id];
        var index = step.At < from || Steps.Count == stepsMax ? -1 : Steps.Count;
        var asked = lane.Causes.OnInput(step.Input);
        for (var i = 0; i < step.Effects.Count; i++)
            lane.Causes.OnEffect(step.Effects[i], index < 0 ? Cause.None : new Cause(index, i));
        if (index < 0)
        {
            if (step.At < from) StepsBefore++;
            else StepsAfter++;
            return index;
        }

        lane.State.Add(step.Node, step.Now);
        if (step.Verdict is not null) lane.Causes.OnDeadline(step.Node.NextDeadline, index);
        _shape.Clear().Append(Lanes.IndexOf(step.Node.Id)).Append(' ');
        _shape.Append(step.Verdict?.ToString() ?? Threw);
        if (sent == Cause.None) Add(Subject.Of(step.Input), step, lane);
        else _shape.Append(" -");
        foreach (var effect in step.Effects.Effects) Add(Subject.Of(effect), step, lane);
        Shapes.TryAdd(_shape.ToString(), true, out var shape);
        var at = step.At.Nanoseconds / 1000;
        lane.ClockAhead.Add((step.Now.Nanoseconds / 1000) - at);
        Steps.Add((at, shape, sent == Cause.None ? asked : sent));
        return index;
    }

    private void Add(Subject subject, SeenStep step, Lane lane)
    {
        var key = (step.Node.Id, subject.Kind, subject.Topic, subject.Value.GetType());
        if (!Subjects.TryGetValue(key, out var watched, out var index))
            Subjects.TryAdd(key, watched = new WatchedValue(lane.Role), out index);
        watched.Add(subject.Value, step.Now);
        _shape.Append(' ').Append(index).Append(':').Append(subject.Peer);
    }

    internal sealed record Lane(NodeRole Role, string Datacenter, WatchedValue State, LocalCauses Causes)
    {
        /// <summary>For each step of the node, its own clock minus that of the page.</summary>
        public List<long> ClockAhead { get; } = [];
    }
}

/// <summary>A step that a node has just taken.</summary>
/// <param name="At">The time on the page.</param>
/// <param name="Now">The time on the node's own clock.</param>
/// <param name="Verdict">Null if the node threw.</param>
public readonly record struct SeenStep(
    INode Node, Instant At, Instant Now, NodeInput Input, NodeVerdict? Verdict, Outbox<NodeEffect> Effects);

/// <summary>Something on the time line that is not a step.</summary>
/// <param name="Kind">One of "fault", "down", "heal" and "failure".</param>
/// <param name="Nodes">Names of the nodes or datacenters that it affects.</param>
internal sealed record Mark(
    string Kind, string Name, Instant At, Instant Until, IReadOnlyList<string> Nodes, string Text);
