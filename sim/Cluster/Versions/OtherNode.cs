using System.Collections;
using System.Reflection;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Protocol;

namespace Hyperscale.Det.Sim.Cluster.Versions;

/// <summary>A node of another build. Its host does not notice.</summary>
internal sealed class OtherNode : INode
{
    private readonly ValueTransfer _there;
    private readonly ValueTransfer _back;
    private readonly object _node;
    private readonly object _outbox;
    private readonly Type _input;
    private readonly Type _instant;

    /// <param name="core">The other build.</param>
    /// <param name="running">The type of the same node in the running build.</param>
    /// <param name="arguments">The arguments of its constructor, as values of the running build.</param>
    public OtherNode(Assembly core, Type running, object[] arguments)
    {
        _there = new ValueTransfer(typeof(INode).Assembly, core);
        _back = new ValueTransfer(core, typeof(INode).Assembly);
        (_input, _instant) = (core.Like(typeof(NodeInput)), core.Like(typeof(Instant)));
        _outbox = Activator.CreateInstance(
            core.Like(typeof(Outbox<>)).MakeGenericType(core.Like(typeof(NodeEffect))))!;
        var type = core.Like(running);
        var parameters = type.GetConstructors().Single().GetParameters();
        _node = Activator.CreateInstance(
            type, [.. arguments.Select((one, i) => _there.Take(one, parameters[i].ParameterType))])!;
    }

    public NodeId Id => (NodeId)Get(nameof(Id), typeof(NodeId));

    public Instant NextDeadline => (Instant)Get(nameof(NextDeadline), typeof(Instant));

    /// <summary>A real gate gets a job file, and refuses a field that it does not know.</summary>
    public static void RefuseNewFields(NodeInput input)
    {
        if (input is NodeInput.Received { Message: Message.ClientCall call }
            && call.Request is ClientRequest.SubmitJob job
            && job.Spec.Workflows.Any(workflow => workflow.Iterations is not null))
            throw new UnreadableMessageException("an unknown field");
    }

    public NodeVerdict Step(NodeInput input, Instant now, Outbox<NodeEffect> outbox)
    {
        Call(_outbox, nameof(Outbox<>.Clear));
        object? told;
        try
        {
            told = _there.Take(input, _input);
        }
        catch (TypeLoadException) when (input is NodeInput.StopAsked)
        {
            // Builds before 4.1 cannot drain: they stop at once.
            outbox.Emit(new NodeEffect.AllowStop());
            return NodeVerdict.Accepted;
        }

        var verdict = Call(_node, nameof(Step), told, _there.Take(now, _instant), _outbox);
        var effects = _outbox.GetType().GetProperty(nameof(Outbox<>.Effects))!.GetValue(_outbox);
        foreach (var effect in (IEnumerable)effects!)
            outbox.Emit((NodeEffect)_back.Take(effect, typeof(NodeEffect))!);
        return (NodeVerdict)_back.Take(verdict, typeof(NodeVerdict))!;
    }

    public void CheckInvariants() => Call(_node, nameof(CheckInvariants));

    public void AddTo(ref Fingerprint fingerprint)
    {
        var arguments = new[] { _there.Take(fingerprint, typeof(Fingerprint)) };
        Call(_node, nameof(AddTo), arguments);
        fingerprint = (Fingerprint)_back.Take(arguments[0], typeof(Fingerprint))!;
    }

    private object Get(string property, Type type) =>
        _back.Take(_node.GetType().GetProperty(property)!.GetValue(_node), type)!;

    private static object? Call(object on, string method, params object?[] arguments) =>
        on.GetType().GetMethod(method)!.Invoke(on, BindingFlags.DoNotWrapExceptions, null, arguments, null);
}
