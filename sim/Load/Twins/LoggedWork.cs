using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Sim.Load.Jobs;
using Hyperscale.Det.Sim.Load.Log;
using Hyperscale.Det.Sim.Load.Verdicts;

namespace Hyperscale.Det.Sim.Load.Twins;

/// <summary>The work in the log of a <see cref="TwinSite"/>: iterations that reached each of their steps. For
/// users without a pace, it is the seconds that they spent in such iterations.</summary>
internal sealed class LoggedWork
{
    private static readonly Duration WaitMax = Duration.FromSeconds(3);

    private readonly List<Visit> _visits = [];
    private readonly bool _isTime;
    private readonly Duration _usual;

    public LoggedWork(LoadOutcome outcome)
    {
        var workflow = LoggedWorkflow.In(outcome).Single();
        Spec = workflow.Spec;
        _isTime = Spec is { Rate: null, Iterations: null, Pace: null };
        var needed = workflow.Steps.Where(step => !step.Always).ToList();
        foreach (var user in workflow.Load.GroupBy(line => line.User))
        {
            var runs = user.GroupBy(line => line.Line.Request.Header(JobHeaders.Run)).ToList();
            foreach (var (index, run) in runs.Index())
            {
                // A user who waits in vain or for seconds does not get on, also in the last step.
                var isDone = needed.TrueForAll(step =>
                        run.Any(line => line.Step == step && line.At < Spec.Duration))
                    && (!_isTime || run.All(line => line.Line.Answered - line.Line.Sent < WaitMax));
                if (run.All(line => !line.HasFailed) && run.Any(line => line.Step!.Name == TwinSite.Pay)
                    && run.Last().Step == workflow.Steps[^1])
                    Completed++;
                var next = runs.ElementAtOrDefault(index + 1)?.First().At;
                var end = Duration.Longer(run.Last().At, _isTime ? next ?? default : default);
                _visits.Add(new Visit(
                    run.First().At, end, isDone, IsLast: next is null,
                    [.. run.Select(line => line.Step!.Name)]));
            }
        }
        // Users who only take longer still get on. A rate that does not keep up does not.
        var lengths = _visits.Where(one => one.IsDone).Select(one => one.End - one.Began).DefaultIfEmpty();
        _usual = _isTime ? lengths.Max() : lengths.Min();
    }

    public WorkflowSpec Spec { get; }

    /// <summary>An iteration of the warm-up can have much of a user's later time, so time counts from the
    /// start.</summary>
    public Duration CountsFrom => _isTime ? Duration.Zero : Spec.WarmUp ?? Duration.Zero;

    public int Begun => _visits.Count;

    /// <summary>Iterations without a fault that have all their steps, but for an empty list.</summary>
    public int Completed { get; }

    /// <summary>How many iterations have no request of this step.</summary>
    public int Without(string step) => _visits.Count(visit => !visit.Steps.Contains(step));

    /// <summary>The iterations that began in this time, or the seconds that lie in it.</summary>
    /// <param name="excused">So many iterations that are not done count as usual ones.</param>
    public decimal Between(Duration from, Duration until, decimal excused = 0)
    {
        var visits = _visits.FindAll(visit => visit.Began >= from && visit.Began < until);
        var undone = Math.Min(excused, visits.Count(visit => !visit.IsDone));
        return (_isTime ? _visits.Sum(TimeWithin) : visits.Sum(WorkOf))
            + (undone * (_isTime ? _usual.Milliseconds / 1000m : 1));

        decimal TimeWithin(Visit visit)
        {
            var began = visit.Began.Milliseconds / 1000m;
            var end = Math.Min(began + WorkOf(visit), until.Milliseconds / 1000m);
            return Math.Max(0, end - Math.Max(began, from.Milliseconds / 1000m));
        }
    }

    // The end of the load takes no work from an iteration that could not have been done by then.
    private decimal WorkOf(Visit visit)
    {
        var age = Spec.Duration - visit.Began;
        if (!visit.IsDone && age > _usual) return _isTime && visit.IsLast ? _usual.Milliseconds / 1000m : 0;
        // Users with a pace begin together. Their last round is not a whole one if the end cuts it off.
        if (!visit.IsDone && Spec is { Pace: { } pace, Iterations: null })
            return Math.Clamp((decimal)age.Nanoseconds / pace.Nanoseconds, 0, 1);
        var length = visit.IsDone ? Duration.Shorter(visit.End - visit.Began, age) : age;
        return _isTime ? length.Milliseconds / 1000m : 1;
    }

    /// <param name="Began">Since its generator began.</param>
    private sealed record Visit(Duration Began, Duration End, bool IsDone, bool IsLast, List<string> Steps);
}
