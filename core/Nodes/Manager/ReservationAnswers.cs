using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Protocol;

namespace Hyperscale.Det.Nodes;

/// <summary>Tells gates whether their reserved slots have cores, or how long they wait for some.</summary>
/// <remarks>The answer depends on the cores that are free at the end of a step, so it is sent then.</remarks>
internal sealed class ReservationAnswers(
    DispatchContext context, CoreClaims claims, CoreForecast forecast)
{
    // Gates that get the state of a reservation at the end of the step.
    private readonly SortedMap<SlotKey, NodeId> _unanswered = [];

    // Slots whose gates were told that the cores are held.
    private readonly SortedKeys<SlotKey> _toldHeld = [];

    public void Owe(SlotKey slot, NodeId gate) => _unanswered[slot] = gate;

    /// <summary>The slot has its cores.</summary>
    public void OnHeld(SlotKey slot)
    {
        if (!_toldHeld.Contains(slot)) Owe(slot, context.Ledger.GateOf(slot.Job)!.Value);
    }

    /// <summary>Cores were placed, held and released. Gates must know of those that went to other
    /// work.</summary>
    public void OnPlaced()
    {
        foreach (var key in _toldHeld.Where(key => !claims.IsHeldFor(key)).ToList())
        {
            _toldHeld.Remove(key);
            if (context.Ledger.Find(key) is { IsReserved: true })
                Owe(key, context.Ledger.GateOf(key.Job)!.Value);
        }
    }

    /// <summary>Sends all answers of the step.</summary>
    public void Send()
    {
        foreach (var (key, gate) in _unanswered)
        {
            if (context.Ledger.Find(key) is not { } slot) continue;
            var (wait, ahead) = forecast.WaitOf(slot, age: Duration.Zero);
            if (wait == Duration.Zero) _toldHeld.Add(key);
            else _toldHeld.Remove(key);
            context.Send(gate, new Message.SlotReserved(key, wait) { Ahead = ahead });
        }

        _unanswered.Clear();
    }

    public void AddTo(ref Fingerprint fingerprint)
    {
        fingerprint.Add((long)_unanswered.Count);
        foreach (var (slot, gate) in _unanswered)
        {
            slot.AddTo(ref fingerprint);
            fingerprint.Add(gate);
        }

        fingerprint.Add((long)_toldHeld.Count);
        foreach (var slot in _toldHeld) slot.AddTo(ref fingerprint);
    }
}
