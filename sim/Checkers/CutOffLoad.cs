using Hyperscale.Det.Kernel;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Results;
using Hyperscale.Det.Sim.Cluster;

namespace Hyperscale.Det.Sim.Checkers;

/// <summary>A job that is over names a time for each datacenter that has not reported. Its target gets no
/// request after that.</summary>
/// <remarks>Earlier releases do not promise this, so the jobs that met one are excused.</remarks>
public sealed class CutOffLoad() : Checker("cut-off-load", CheckerViews.None)
{
    // The earliest end of its load that any client was told.
    private readonly SortedMap<(JobId Job, string Datacenter), Instant> _endsBy = [];

    public override void OnAnswer(
        SimHost host, ClientRequest request, ClientResponse response, Instant askedAt)
    {
        var job = (response as ClientResponse.Status)?.Job
            ?? (response as ClientResponse.CancelAccepted)?.Job;
        if (job is not ({ IsTerminal: true } or { State: JobState.Cancelling })) return;
        if (HasOlderBuild(FirstAsked(job.Spec.Name))) return;

        var open = job.Slots.Where(slot => slot.Outcome is null && slot.Datacenter != "");
        // After a move, a datacenter can have several slots.
        foreach (var slots in open.GroupBy(slot => slot.Datacenter))
        {
            var until = slots.Max(slot => slot.LoadUntil);
            var end = World.Now + Duration.Longer((until - TrueClock.WallAt(World.Now)) ?? default, default);
            var key = (job.Id, slots.Key);
            _endsBy[key] = Instant.Sooner(end, _endsBy.GetValueOrDefault(key, Instant.Never));
        }
    }

    public override void OnEnd()
    {
        foreach (var ((job, datacenter), end) in _endsBy) HasStopped(job, datacenter, end);
    }

    private void HasStopped(JobId job, string datacenter, Instant end)
    {
        var last = World.Targets.All.SelectMany(target => target.SeenFrom(datacenter))
            .Where(batch => batch.Job == job).Select(batch => batch.At).DefaultIfEmpty(end).Max();
        // The time is told by wall clocks, and a worker that stands still ends no workload.
        if (Excuses(job, IsHit(
            Harm.Clocks | Harm.Stalls, FirstAsked(job), Scope.WayTo(datacenter), until: last))) return;
        Require(last <= end,
            $"a client was told that the load of {job} in {datacenter} ends by {end}; the target got "
            + $"requests at {last}");
    }
}
