using Hyperscale.Det.Kernel;
using Hyperscale.Det.Sim.Engine;

namespace Hyperscale.Det.Sim.Machines;

/// <summary>Runs your own machines in virtual time and behind a bad network. One seed decides all that
/// happens.</summary>
/// <param name="tick">What a machine is told when its deadline has come.</param>
/// <param name="carryOut">Does what a machine wants; it mostly calls <see cref="Send"/>.</param>
public sealed class MachineWorld<TInput, TEffect, TVerdict>(
    ulong seed,
    NetworkFaults faults,
    TInput tick,
    Action<MachineWorld<TInput, TEffect, TVerdict>, TEffect> carryOut)
    where TVerdict : struct, Enum
{
    private readonly Scheduler _scheduler = new(seed, 0);
    private readonly Rng _network = Rng.Stream(seed, "network");
    private readonly SortedDictionary<string, IMachine<TInput, TEffect, TVerdict>> _machines =
        new(StringComparer.Ordinal);

    /// <summary>The virtual time.</summary>
    public Instant Now => _scheduler.Now;

    /// <summary>Gets a line for each step: the time, the node, its input and its verdict.</summary>
    public TextWriter? Trace { get; init; }

    /// <summary>Starts a machine. One with the name of another takes its place, as after a restart.</summary>
    public void Start(string node, IMachine<TInput, TEffect, TVerdict> machine)
    {
        _machines[node] = machine;
        Await(node, machine);
    }

    /// <summary>Gives a machine an input now. It cannot be lost.</summary>
    public void Tell(string node, TInput input) => Deliver(node, input, Duration.Zero);

    /// <summary>Sends a message through the network: it comes late, and may come twice or never.</summary>
    public void Send(string node, TInput message)
    {
        if (_network.Chance(faults.LostPercent, 100)) return;
        Deliver(node, message, _network.Between(Duration.Zero, faults.DelayMax));
        if (_network.Chance(faults.TwicePercent, 100))
            Deliver(node, message, _network.Between(Duration.Zero, faults.DelayMax));
    }

    /// <summary>Runs until this time.</summary>
    /// <param name="check">Called after each step; throws if a rule of your machines is broken.</param>
    /// <returns>A hash of the run. The same seed and the same code always give the same.</returns>
    /// <exception cref="MachineFailedException">A machine or the check threw an exception.</exception>
    public ulong RunUntil(Instant end, Action? check = null)
    {
        while (_scheduler.Next <= end)
        {
            var next = _scheduler.Take()!;
            try
            {
                next.Fire();
                check?.Invoke();
            }
            catch (Exception e)
            {
                throw new MachineFailedException(seed, Now, $"{next}", e);
            }
        }

        _scheduler.PassTo(end);
        var fingerprint = new Fingerprint();
        fingerprint.Add(_scheduler.Hash);
        foreach (var machine in _machines.Values) machine.AddTo(ref fingerprint);
        return fingerprint.Value;
    }

    private void Deliver(string node, TInput input, Duration after) => _scheduler.After(
        after, new PlainEvent(SimEvent.World, Rng.HashText(node), $"{node} <- {input}", () =>
        {
            if (_machines.TryGetValue(node, out var machine)) Step(node, machine, input);
        }));

    private void Await(string node, IMachine<TInput, TEffect, TVerdict> machine)
    {
        var deadline = machine.NextDeadline;
        if (deadline == Instant.Never) return;
        _scheduler.At(
            Instant.Later(Now, deadline),
            new PlainEvent(SimEvent.World, Rng.HashText(node), $"{node} <- {tick}", () =>
            {
                // The machine may have another deadline by now, or be replaced.
                if (_machines[node] == machine && machine.NextDeadline == deadline) Step(node, machine, tick);
            }));
    }

    private void Step(string node, IMachine<TInput, TEffect, TVerdict> machine, TInput input)
    {
        var outbox = new Outbox<TEffect>();
        var before = machine.NextDeadline;
        var verdict = machine.Step(input, Now, outbox);
        Trace?.WriteLine($"{Now} {node} <- {input}: {verdict}");
        machine.CheckInvariants();
        foreach (var effect in outbox.Effects) carryOut(this, effect);
        if (machine.NextDeadline != before) Await(node, machine);
    }
}

/// <summary>What a simulated network does to messages.</summary>
/// <param name="LostPercent">Of 100 messages, so many never arrive.</param>
/// <param name="TwicePercent">Of 100 messages, so many arrive twice.</param>
/// <param name="DelayMax">How long a message takes at most. Messages can overtake each other.</param>
public sealed record NetworkFaults(int LostPercent, int TwicePercent, Duration DelayMax);

/// <summary>A rule was broken. Run the same seed again to see the same failure.</summary>
public sealed class MachineFailedException(ulong seed, Instant at, string input, Exception cause)
    : Exception($"seed {seed}, at {at}, {input}: {cause.Message}", cause)
{
    /// <summary>The seed that shows the failure.</summary>
    public ulong Seed { get; } = seed;
}
