using Hyperscale.Det.Decisions.SloHealth;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Results;

namespace Hyperscale.Det.Sim.Checkers.Beliefs;

/// <summary>Which targets a gate may blame a datacenter for (AD-42), from the results that it has heard.
/// </summary>
/// <remarks>It needs a bad part there, and a better one elsewhere. Unless these belong to one job or the bad
/// one is slow, it needs a second bad part there. The small world <c>router</c> judges works and times.
/// </remarks>
internal sealed class KnownFindings
{
    private readonly HashSet<Heard> _heard = [];
    private readonly HashSet<(string Datacenter, string Target)> _told = [];

    public bool MayBlame(string datacenter, string target)
    {
        var bad = _heard.Where(one => one.Datacenter == datacenter && one.Target == target)
            .Where(one => one.HasErrors || one.IsSlow).ToList();
        var elsewhere = _heard.Where(one => one.Datacenter != datacenter).ToList();
        return _told.Contains((datacenter, target))
            || (elsewhere.Count > 0 && bad.DistinctBy(one => one.Job).Count() > 1)
            || bad.Exists(one => elsewhere.Exists(other => other.Job == one.Job || one.IsSlow));
    }

    public int CountSuspected(string datacenter) =>
        _heard.Select(one => one.Target).Concat(_told.Select(one => one.Target)).Distinct()
            .Count(target => MayBlame(datacenter, target));

    public void OnFinished(string datacenter, Message.SlotFinished finished)
    {
        var hasFailed = finished.Outcome.State == SlotState.Failed
            || finished.Outcome.Workflows.Any(result => result.Outcome.State == AttemptState.Failed);
        foreach (var request in finished.Requests) Add(finished.Slot.Job, datacenter, request, hasFailed);
    }

    public void OnShared(JobPart part) =>
        Add(part.Job, part.Datacenter, part.Worst, hasFailed: part.Grade == PartGrade.Failing);

    public void OnShared(SharedFinding told) =>
        _told.Add((told.Part.Datacenter, RequestName.TargetOf(told.Part.Worst.Request)));

    private void Add(JobId job, string datacenter, RequestLatency request, bool hasFailed)
    {
        var (goal, seen) = (request.Target, request.Summary);
        var isSlow = seen.P50Ms > goal.P50Ms || seen.P95Ms > goal.P95Ms || seen.P99Ms > goal.P99Ms;
        var target = RequestName.TargetOf(request.Request);
        _heard.Add(new Heard(job, datacenter, target, hasFailed || request.Failed > 0, isSlow));
    }

    private sealed record Heard(JobId Job, string Datacenter, string Target, bool HasErrors, bool IsSlow);
}
