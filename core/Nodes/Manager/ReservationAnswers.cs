using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;
using Hyperscale.Det.Protocol;

namespace Hyperscale.Det.Nodes.Manager;

/// <summary>Tells gates whether their reserved slots have cores, or how long they wait for some.</summary>
/// <remarks>The answer depends on the cores that are free at the end of a step, so it is sent then.</remarks>
[Fingerprinted]
internal sealed partial class ReservationAnswers(
    DispatchContext context, CorePlacement placement, ExpectedWaits waits)
{
    // Gates that get the state of a reservation at the end of the step.
    private readonly SortedMap<SlotKey, NodeId> _unanswered = [];

    // Slots whose gates were told that the cores are held.
    private readonly SortedKeys<SlotKey> _toldHeld = [];

    public void Owe(SlotKey slot, NodeId gate) => _unanswered[slot] = gate;

    /// <summary>There is a new plan. Gates must know which slots have got or lost their cores.</summary>
    public void OnPlanned()
    {
        var lost = _toldHeld.Where(key => !placement.HasCores(key)).ToList();
        foreach (var key in lost.Concat(placement.WithCores.Where(key => !_toldHeld.Contains(key))))
            if (context.Ledger.Find(key) is { IsReserved: true })
                Owe(key, context.Ledger.GateOf(key.Job));
        _toldHeld.ExceptWith(lost);
        lost.ForEach(waits.Forget);
    }

    /// <summary>Sends all answers of the step.</summary>
    public void Send()
    {
        foreach (var (key, gate) in _unanswered) JobScope.Run(key.Job, () => Send(key, gate));
        _unanswered.Clear();
    }

    private void Send(SlotKey key, NodeId gate)
    {
        if (context.Ledger.Find(key) is not { } slot) return;
        var cores = waits.WaitOf(slot);
        if (cores.Wait == Duration.Zero) _toldHeld.Add(key);
        else _toldHeld.Remove(key);
        context.Send(
            gate, new Message.SlotReserved(key, cores.Wait) { Ahead = cores.Ahead, HasRoom = cores.HasRoom });
    }
}
