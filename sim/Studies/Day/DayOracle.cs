using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Sim.Studies.Day;

/// <summary>A router that knows the truth: every trouble and every free core. It keeps a job until a
/// datacenter has its cores, and then takes the preferred one, or else the nearest one without
/// trouble.</summary>
internal sealed class DayOracle(DayWorld world)
{
    private static readonly Duration LookInterval = Duration.FromSeconds(1);

    // Their cores are taken, although they do not run yet.
    private readonly List<(DayJob Job, int Place)> _sent = [];

    public void Place(DayJob job, Action<string> submit)
    {
        _sent.RemoveAll(sent => world.Log.HasBegun(sent.Job));
        var free = DayPlan.Places.Index().Where(place => HasCores(place.Index, job.Cores)).ToList();
        if (free.Count == 0)
        {
            world.At(world.Now + LookInterval, () => Place(job, submit));
            return;
        }

        var (index, best) = free.MinBy(place => (
            job.Team == Team.Billing && place.Item.Name != DayJob.Home,
            world.Plan.IsBadFor(job, place.Item.Name, world.Now),
            world.Plan.Has(TroubleKind.SlowDisk, place.Item.Name, null, world.Now)));
        _sent.Add((job, index));
        submit(best.Name);
    }

    private bool HasCores(int place, int cores) =>
        world.GetLargestFree(place) - _sent.Where(sent => sent.Place == place).Sum(sent => sent.Job.Cores)
        >= cores;
}
