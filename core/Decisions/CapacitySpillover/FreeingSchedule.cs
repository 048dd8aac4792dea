using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Decisions.CapacitySpillover;

/// <summary>Collects the few steps that a heartbeat has room for, out of all moments of a forecast.</summary>
public sealed class FreeingSchedule
{
    // After so many, a moment is looked at only if it is the last of several that are near.
    private const int ExactMoments = 64;

    private readonly List<FreeingStep> _steps = [];
    private Duration? _nearUntil;
    private int _moments;

    /// <summary>Whether this moment needs a step.</summary>
    /// <param name="next">The offset of the next moment.</param>
    public bool IsDue(Duration offset, Duration next)
    {
        _nearUntil ??= ++_moments <= ExactMoments ? offset : AddBlur(offset);
        if (next <= _nearUntil) return false;
        _nearUntil = null;
        return true;
    }

    /// <summary>Leaves out a step that lets no job start sooner.</summary>
    /// <param name="step">Later than all before it.</param>
    public void Add(FreeingStep step)
    {
        if ((step.Idle ?? step.Free).Total > 0 && !_steps.Exists(earlier => earlier.Covers(step)))
            _steps.Add(step with { Offset = Duration.Shorter(step.Offset, CapacityLimits.WaitMax) });
    }

    /// <summary>The steps after offset zero. If they are too many, those that are nearest are joined.
    /// </summary>
    public List<FreeingStep> ToList()
    {
        var steps = _steps.Where(step => step.Offset > Duration.Zero)
            .Select(step => (From: step.Offset, Step: step)).ToList();
        while (steps.Count >= CapacityLimits.StepsMax)
        {
            var at = Enumerable.Range(0, steps.Count - 1).MinBy(i =>
                (double)steps[i + 1].Step.Offset.Nanoseconds / AddBlur(steps[i].From).Nanoseconds);
            steps[at + 1] = (steps[at].From, steps[at + 1].Step);
            steps.RemoveAt(at);
        }

        return
        [
            .. steps.Select(one => one.Step.Offset <= AddBlur(one.From)
                ? one.Step
                : one.Step with { Offset = one.From, IsJoined = true }),
        ];
    }

    /// <summary>Nobody minds an error of a twentieth and half a second.</summary>
    private static Duration AddBlur(Duration wait) => wait + (wait / 20) + Duration.FromMilliseconds(500);
}
