using System.Diagnostics;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes.Ledgers.Gate;
using Hyperscale.Det.Protocol;

namespace Hyperscale.Det.Nodes.Gate.Slots;

/// <summary>What the gate does next for a slot.</summary>
public enum SlotAction : byte
{
    /// <summary>Nothing, until an entry or a message comes.</summary>
    None,

    /// <summary>Chooses a datacenter.</summary>
    Place,

    /// <summary>Asks the datacenter for the reservation, or leaves one that does not answer.</summary>
    Reserve,

    /// <summary>Waits for cores.</summary>
    Wait,

    /// <summary>Proposes the start if enough of the job's slots have cores, and else waits.</summary>
    ProposeStart,

    /// <summary>Tells the datacenter to start.</summary>
    Start,

    /// <summary>Tells the datacenter to stop.</summary>
    Cancel,
}

/// <summary>What a manager is told about a slot until it answers.</summary>
public enum SlotCommand : byte { Reserve, Start, Cancel }

/// <summary>The kinds of entries about a slot.</summary>
public enum SlotEntry : byte { Assign, Wait, Move, Start, Release, Report, Save, Lose }

/// <summary>An entry about a slot that is proposed and not committed.</summary>
/// <param name="Datacenter">Where the entry takes the slot; null if it stays.</param>
/// <param name="Reporter">The manager that waits until its result is committed; null without one.</param>
public sealed record SlotProposal(SlotEntry Kind, string? Datacenter = null, NodeId? Reporter = null)
{
    public static SlotProposal From(JobCommand command, NodeId? reporter) => command switch
    {
        JobCommand.SlotAssigned assigned => new(SlotEntry.Assign, assigned.Datacenter),
        JobCommand.SlotWaiting => new(SlotEntry.Wait),
        JobCommand.SlotMoved moved => new(SlotEntry.Move, moved.Datacenter),
        JobCommand.SlotStarting => new(SlotEntry.Start),
        JobCommand.SlotReleased => new(SlotEntry.Release),
        JobCommand.SlotReported => new(SlotEntry.Report, Reporter: reporter),
        JobCommand.SlotSaved => new(SlotEntry.Save),
        JobCommand.SlotLost => new(SlotEntry.Lose),
        _ => throw new UnreachableException($"unhandled {command}"),
    };
}

/// <summary>A manager's question whether its slot is still wanted.</summary>
public sealed record SlotQuestion(NodeId Manager, Message.SlotHeld Held);
