using System.Text;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Protocol;

namespace Hyperscale.Det.Sim.Search.Records;

/// <summary>Everything that a page shows of one run or journal. Times are in microseconds.</summary>
/// <param name="from">Earlier steps are left out.</param>
/// <param name="stepsMax">Later steps are left out.</param>
internal sealed class RunRecord(Instant from, int stepsMax)
{
    private readonly StringBuilder _shape = new();

    // By step.
    private readonly List<string> _laneOf = [];

    // The machine that has the plain name of its node.
    private readonly Dictionary<string, Type> _firstKinds = [];

    public Instant From => from;

    public int StepsMax => stepsMax;

    /// <summary>The steps before the one with this number are left out, too.</summary>
    public long FirstNumber { get; init; }

    /// <summary>Where the time 0 of the current world is on the page.</summary>
    public Duration Offset { get; set; }

    public OrderedDictionary<string, Lane> Lanes { get; } = [];

    /// <summary>The inputs and effects of each node, by their kind.</summary>
    public OrderedDictionary<(string Node, string Kind, Topic Topic, Type Type), WatchedValue> Subjects
    {
        get;
    } = [];

    /// <summary>What steps have in common: "lane verdict input effect effect ... | inner inner ...". Each
    /// item is "subject:peer:line". The input is "-" if it is the message of the step's cause.</summary>
    public OrderedDictionary<string, bool> Shapes { get; } = [];

    /// <summary>The lines of source that have emitted effects.</summary>
    public OrderedDictionary<string, bool> Lines { get; } = [];

    public List<(long At, int Shape, Cause Cause)> Steps { get; } = [];

    /// <summary>Messages that waited for the disk, and the step before which they left; -1 if they never
    /// did.</summary>
    public Dictionary<Cause, int> Held { get; } = [];

    public List<Mark> Marks { get; } = [];

    public long StepsBefore { get; private set; }

    public long StepsAfter { get; private set; }

    public void AddLane(string node, NodeRole role, string datacenter)
    {
        var causes = new LocalCauses();
        Lanes.TryAdd(node, new Lane(
            role, datacenter, new WatchedValue(role, time => causes.OnTime(time, Steps.Count)), causes));
    }

    /// <summary>Adds a step and returns its index; -1 if it is left out.</summary>
    /// <param name="sent">The step or effect that sent the input, if that is known.</param>
    public int Add(SeenStep step, Cause sent)
    {
        var name = FindLane(step);
        var (lane, at) = (Lanes[name], step.At + Offset);
        var isBefore = at < from || step.Number < FirstNumber;
        var index = isBefore || Steps.Count == stepsMax ? -1 : Steps.Count;
        var asked = lane.Causes.OnInput(step.Input);
        for (var i = 0; i < step.Effects.Count; i++)
            lane.Causes.OnEffect(step.Effects[i].Effect, index < 0 ? Cause.None : new Cause(index, i));
        if (index < 0)
        {
            if (isBefore) StepsBefore++;
            else StepsAfter++;
            return index;
        }

        lane.State.Add(step.Machine, step.Now);
        if (step.Verdict != SeenStep.Threw) lane.Causes.OnDeadline(step.NextDeadline, index);
        _shape.Clear().Append(Lanes.IndexOf(name)).Append(' ').Append(step.Verdict);
        if (sent.Effect >= 0) _shape.Append(" -");
        else if (sent == Cause.None) Add(StepItem.OfInput(step.Input), null);
        else Add(StepItem.OfInput(step.Input) with { Peer = _laneOf[sent.Step] }, null);
        foreach (var emitted in step.Effects) Add(StepItem.OfEffect(emitted.Effect), step.FindLine(emitted));
        _shape.Append(" |");
        foreach (var (effect, line) in step.Inner) Add(StepItem.OfInner(effect), line);
        Shapes.TryAdd(_shape.ToString(), true, out var shape);
        lane.ClockAhead.Add((step.Now.Nanoseconds / 1000) - (at.Nanoseconds / 1000));
        Steps.Add((at.Nanoseconds / 1000, shape, sent == Cause.None ? asked : sent));
        _laneOf.Add(name);
        return index;

        void Add(StepItem item, string? line) => AddItem(item, line, name, step.Now);
    }

    // A world of one decision has no nodes, so each machine gets a lane.
    private string FindLane(SeenStep step)
    {
        if (step.Input is NodeInput) return step.Node;
        var (name, kind) = (step.Node.Replace(' ', '-'), step.Machine.GetType());
        if (!_firstKinds.TryAdd(name, kind) && _firstKinds[name] != kind) name += $"/{kind.Name}";
        var isGate = step.Node.Contains("gate", StringComparison.Ordinal);
        if (!Lanes.ContainsKey(name)) AddLane(name, isGate ? NodeRole.Gate : NodeRole.Manager, step.Node);
        return name;
    }

    private void AddItem(StepItem item, string? line, string lane, Instant now)
    {
        var key = (lane, item.Kind, item.Topic, item.Value.GetType());
        if (!Subjects.TryGetValue(key, out var watched, out var index))
            Subjects.TryAdd(key, watched = new WatchedValue(Lanes[lane].Role), out index);
        watched.Add(item.Value, now);
        _shape.Append(' ').Append(index).Append(':').Append(item.Peer);
        if (line is null) return;
        Lines.TryAdd(line, true, out var number);
        _shape.Append(':').Append(number);
    }

    internal sealed record Lane(NodeRole Role, string Datacenter, WatchedValue State, LocalCauses Causes)
    {
        /// <summary>For each step of the node, its own clock minus that of the page.</summary>
        public List<long> ClockAhead { get; } = [];
    }
}

/// <summary>Something on the time line that is not a step.</summary>
/// <param name="Kind">One of "fault", "down", "heal" and "failure".</param>
/// <param name="Nodes">Names of the nodes or datacenters that it affects.</param>
internal sealed record Mark(
    string Kind, string Name, Instant At, Instant Until, IReadOnlyList<string> Nodes, string Text);
