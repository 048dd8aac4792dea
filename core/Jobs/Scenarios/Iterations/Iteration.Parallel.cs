namespace Hyperscale.Det.Jobs.Scenarios.Iterations;

/// <summary>Parallel steps. Each gets a branch: an iteration of that one step, with a copy of the values.
/// </summary>
public sealed partial class Iteration
{
    /// <summary>Like <see cref="MoveNext"/>, within the parallel group of the current step.</summary>
    internal bool MoveNextInParallel() => MoveOn(_cursor.AdvanceInParallel() && Prepare());

    /// <summary>A branch for the current step.</summary>
    internal Iteration BranchOff()
    {
        var branch = new Iteration(_program, _parts, _meter) { Clock = Clock, Index = Index, Trace = Trace };
        _values.Typed.CopyTo(branch._values.Typed, 0);
        branch._known.ComputeEach(Current.Judging.AtOnce);
        if (Current.Extracts.Any(extract => extract.IsRandom)) branch._draws.BranchOff(_draws);
        return branch;
    }

    /// <summary>Takes the values of branches that have ended, as if their steps had come in order.</summary>
    /// <param name="hasFailed">Whether the group has.</param>
    /// <returns>Why their responses make the next step impossible; null if they do not.</returns>
    internal string? Join(IEnumerable<Iteration> branches, bool hasFailed)
    {
        foreach (var branch in branches)
        {
            foreach (var slot in branch.Current.Extracts.Select(extract => extract.Slot))
            {
                if (!branch._known.IsExtracted[slot]) continue;
                _known.Put(slot, branch._values.Typed[slot], isExtracted: true);
                _known.IsDefault[slot] = branch._known.IsDefault[slot];
            }

            if (_program.Status is { } status) _known.Put(status, branch._values.Typed[status]);
            _pause = branch._pause;
        }

        var fault = hasFailed ? null : LookAhead();
        if (hasFailed || fault is not null) SkipToCleanUp();
        return fault;
    }
}
