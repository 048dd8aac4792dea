using System.Diagnostics;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Nodes.Repairs;

/// <summary>Gives data directories the contents that a plan decides: all of them, or none.</summary>
/// <remarks>It first finishes a repair that was interrupted after its commit. After an error before its own
/// commit, it takes back what it has written. <see cref="DirectorySwap"/> has the commands.</remarks>
/// <param name="nonce">Random.</param>
public sealed class DirectoryRepair(IRepairPlan plan, ulong nonce)
{
    private Phase _phase;
    private string _error = "";
    private int _commandsBeforeCommit;

    // The commands of the earlier repairs that this one finishes.
    private IReadOnlyList<string> _finished = [];

    private enum Phase : byte { Deciding, FinishingEarlier, Writing, Inspecting, TakingBack }

    public IRepairPlan Plan => plan;

    /// <summary>Whether it has finished an interrupted run of its own command.</summary>
    public bool IsResumed => _finished.Contains(plan.Command);

    /// <summary>Why it has failed, and what to do.</summary>
    public string? Fault { get; private set; }

    /// <summary>The first input is <see cref="RepairInput.Looked"/>.</summary>
    public RepairVerdict Step(RepairInput input, Outbox<PlacedCommand> outbox) => input switch
    {
        RepairInput.Looked looked when _phase == Phase.Inspecting => OnInspected(looked.Directories, outbox),
        RepairInput.Looked looked => OnLooked(looked.Directories, outbox),
        RepairInput.CarriedOut => OnCarriedOut(),
        RepairInput.Failed failed => OnFailed(failed),
        _ => throw new UnreachableException($"unhandled {input}"),
    };

    private RepairVerdict OnLooked(IReadOnlyList<FoundDirectory> found, Outbox<PlacedCommand> outbox)
    {
        Invariant.Holds(_phase == Phase.Deciding);
        var swap = new DirectorySwap(found, outbox);
        if (swap.FindObstacle(plan.Nodes) is { } obstacle) return Fail(obstacle);
        if (swap.IsDecided)
        {
            _finished = swap.FinishDecided();
            _phase = Phase.FinishingEarlier;
            return RepairVerdict.CarryOut;
        }

        var settled = found.Select(directory => DirectorySwap.WithoutLeftovers(directory) with
        {
            IsInterrupted = IsResumed || DirectorySwap.FindMark(directory)?.Command == plan.Command,
        });
        var decision = plan.Decide([.. settled]);
        if (decision.Refusal is { } refusal) return Fail(refusal);

        swap.TakeBack();
        swap.Replace(decision.Contents, plan, $"{nonce:x16}");
        _commandsBeforeCommit = outbox.Effects.TakeWhile(one => !DirectorySwap.IsCommit(one.Command)).Count();
        _phase = Phase.Writing;
        return RepairVerdict.CarryOut;
    }

    private RepairVerdict OnCarriedOut()
    {
        if (_phase == Phase.Writing) return RepairVerdict.Done;
        if (_phase == Phase.TakingBack)
            return Fail($"{_error}. Correct that, and run the same command again");

        Invariant.Holds(_phase == Phase.FinishingEarlier);
        _phase = Phase.Deciding;
        return RepairVerdict.Look;
    }

    private RepairVerdict OnFailed(RepairInput.Failed failed)
    {
        if (_error.Length == 0) _error = failed.Reason.TrimEnd('.');
        if (_phase != Phase.Writing || failed.Before > _commandsBeforeCommit) return FailUnfinished();

        _phase = Phase.Inspecting;
        return RepairVerdict.Look;
    }

    /// <summary>A commit that has failed may still have taken effect.</summary>
    private RepairVerdict OnInspected(IReadOnlyList<FoundDirectory> found, Outbox<PlacedCommand> outbox)
    {
        var swap = new DirectorySwap(found, outbox);
        if (swap.IsDecided) return FailUnfinished();

        swap.TakeBack();
        _phase = Phase.TakingBack;
        return RepairVerdict.CarryOut;
    }

    private RepairVerdict FailUnfinished() =>
        Fail($"{_error}. The {plan.Command} has not finished. Correct that, and run the same command again");

    private RepairVerdict Fail(string fault)
    {
        Fault = fault;
        return RepairVerdict.Failed;
    }
}
