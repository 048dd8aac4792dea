using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Decisions.CapacitySpillover;

/// <summary>The free cores of all datacenters: the managers' reports minus the gates' newer
/// dispatches.</summary>
/// <remarks>It only improves placement; managers decide what they admit. All times use this gate's
/// clock.
/// Only the newest report of each manager counts, and only if it has the datacenter's highest view. So no
/// worker counts twice while the leader changes. The view of a silent manager hides no other report, because
/// managers with new disks count their views from the start.</remarks>
[Fingerprinted]
public sealed partial class DatacenterCapacityAggregator(CapacityConfig config)
{
    private const int Fresh = 0;
    private const int Silent = 1;

    /// <summary>How long a silent manager is remembered, in multiples of the staleness threshold.</summary>
    private const int GoneAfter = 10;

    // Ordered by their last report. Silent managers have their own lane.
    private readonly LaneTable<NodeId, Entry> _managers = new(lanes: 2);
    private readonly LaneTable<DatacenterName, Datacenter> _datacenters = new(lanes: 1);

    /// <summary>Managers with a report; at most <see cref="CapacityLimits.ManagersMax"/>.</summary>
    public int Managers => _managers.Count;

    /// <summary>Takes a manager's report.</summary>
    public CapacityVerdict Accept(ManagerCapacity report, Instant now)
    {
        ForgetSilent(now);
        ForgetOutranking(report, now);
        var slot = _managers.Find(report.Manager);
        if (slot >= 0 && !report.IsNewerThan(_managers.ValueAt(slot).Report)) return CapacityVerdict.Stale;
        if (slot >= 0 && _managers.ValueAt(slot).Report.Datacenter != report.Datacenter)
        {
            Forget(slot);
            slot = -1;
        }

        var datacenter = Of(report.Datacenter);
        if (report.View < datacenter.View) return CapacityVerdict.Superseded;
        var isOtherView = report.View > datacenter.View;
        if (isOtherView) BeginView(datacenter, report.View);
        if (slot < 0)
        {
            if (_managers.Count == CapacityLimits.ManagersMax) ForgetOldest();
            slot = _managers.Add(report.Manager, new Entry(datacenter, report, now), Fresh);
            // The datacenter may have been dropped with its last manager.
            if (!_datacenters.Contains(datacenter.Name)) _datacenters.Add(datacenter.Name, datacenter, 0);
            datacenter.Members.Add(report.Manager);
        }
        else
        {
            Uncount(_managers.ValueAt(slot), _managers.LaneOf(slot));
            _managers.ValueAt(slot) = new Entry(datacenter, report, now);
            _managers.Move(slot, Fresh);
        }

        Count(_managers.ValueAt(slot), Fresh);
        datacenter.HeardAt = now;
        datacenter.HasUnreported = false;
        if (isOtherView) DropShownIn(report.Datacenter);
        DropShown(report.Manager);
        return CapacityVerdict.Accepted;
    }

    /// <summary>The capacity of a datacenter.</summary>
    /// <param name="health">The datacenter's health, passed through.</param>
    public DatacenterCapacity View(DatacenterName name, ICoreDemand job, DatacenterHealth health, Instant now)
    {
        // Reports also become outdated without a call, so this changes no result.
        ForgetSilent(now);
        var slot = _datacenters.Find(name);
        if (slot < 0 || _datacenters.ValueAt(slot) is not { HeardAt: { } heardAt } datacenter)
            return new(name.Text, 0, 0, null, 1, health, null, IsFresh: false);
        var debited = DebitedIn(name, now);
        var available = (int)Math.Clamp(datacenter.Free - debited, 0, CapacityLimits.CoresMax);
        var age = now - heardAt;
        return new DatacenterCapacity(
            name.Text,
            (int)Math.Min(datacenter.Total, CapacityLimits.CoresMax),
            available,
            Estimate(datacenter, job, debited, now),
            datacenter.Total == 0 ? 1 : 1 - ((double)available / datacenter.Total),
            health,
            age,
            age <= config.StalenessThreshold);
    }

    /// <summary>Throws if sums and reports do not match.</summary>
    public void CheckInvariants()
    {
        _managers.CheckInvariants();
        _datacenters.CheckInvariants();
        Invariant.Holds(_managers.Count <= CapacityLimits.ManagersMax);
        foreach (var (_, datacenter) in _datacenters.In(0))
        {
            Invariant.Holds(datacenter.Members.Count > 0);
            long total = 0, free = 0;
            foreach (var manager in datacenter.Members)
            {
                var slot = _managers.Find(manager);
                var report = _managers.ValueAt(slot).Report;
                if (report.View < datacenter.View) continue;
                total += report.TotalCores;
                if (_managers.LaneOf(slot) == Silent) continue;
                free += report.FreeCores;
            }

            Invariant.Holds(datacenter.Total == total);
            Invariant.Holds(datacenter.Free == free);
        }

        CheckDebits();
    }

    private Datacenter Of(DatacenterName name)
    {
        var slot = _datacenters.Find(name);
        if (slot >= 0) return _datacenters.ValueAt(slot);
        var datacenter = new Datacenter(name);
        _datacenters.Add(name, datacenter, 0);
        return datacenter;
    }

    /// <summary>Drops reports of lower views.</summary>
    private static void BeginView(Datacenter datacenter, long view)
    {
        datacenter.View = view;
        datacenter.Total = datacenter.Free = 0;
    }

    private void ForgetSilent(Instant now)
    {
        for (var slot = _managers.OldestIn(Fresh);
            slot >= 0 && now - _managers.ValueAt(slot).At > config.StalenessThreshold;
            slot = _managers.OldestIn(Fresh))
        {
            var entry = _managers.ValueAt(slot);
            Uncount(entry, Fresh);
            _managers.Move(slot, Silent);
            Count(entry, Silent);
        }

        for (var slot = _managers.OldestIn(Silent);
            slot >= 0 && now - _managers.ValueAt(slot).At > config.StalenessThreshold * GoneAfter;
            slot = _managers.OldestIn(Silent))
            Forget(slot);
    }

    /// <summary>A silent manager outranks no report. Managers with new disks count their starts and views
    /// anew.</summary>
    private void ForgetOutranking(ManagerCapacity report, Instant now)
    {
        var at = _datacenters.Find(report.Datacenter);
        if (at < 0) return;
        var datacenter = _datacenters.ValueAt(at);
        if (report.View < datacenter.View && now - datacenter.HeardAt > config.StalenessThreshold)
            foreach (var manager in datacenter.Members.ToList()) Forget(_managers.Find(manager));

        var slot = _managers.Find(report.Manager);
        if (slot < 0 || _managers.LaneOf(slot) != Silent) return;
        if (!report.IsNewerThan(_managers.ValueAt(slot).Report)) Forget(slot);
    }

    private void ForgetOldest() =>
        Forget(_managers.CountIn(Silent) > 0 ? _managers.OldestIn(Silent) : _managers.OldestIn(Fresh));

    private void Forget(int slot)
    {
        var entry = _managers.ValueAt(slot);
        Uncount(entry, _managers.LaneOf(slot));
        entry.Datacenter.Members.Remove(entry.Report.Manager);
        if (entry.Datacenter.Members.Count == 0) _datacenters.Remove(entry.Datacenter.Name);
        _managers.Remove(slot);
    }

    private static void Count(in Entry entry, int lane) => Count(entry, lane, 1);

    private static void Uncount(in Entry entry, int lane) => Count(entry, lane, -1);

    private static void Count(in Entry entry, int lane, int sign)
    {
        var (datacenter, report) = (entry.Datacenter, entry.Report);
        if (report.View < datacenter.View) return;
        datacenter.Total += sign * report.TotalCores;
        if (lane == Fresh) datacenter.Free += sign * report.FreeCores;
    }

    /// <summary>A job runs on the workers of one manager.</summary>
    private CoreEstimate? Estimate(Datacenter datacenter, ICoreDemand job, long debited, Instant now)
    {
        CoreEstimate? best = null;
        foreach (var manager in datacenter.Members)
        {
            var slot = _managers.Find(manager);
            var (_, report, at) = _managers.ValueAt(slot);
            if (_managers.LaneOf(slot) == Silent || report.View < datacenter.View) continue;
            if (report.Estimate(job, debited, now - at) is { } its && !(best?.Total <= its.Total)) best = its;
        }

        return datacenter.HasUnreported && best is { } least ? least with { IsAtLeast = true } : best;
    }

    private readonly record struct Entry(
        [field: NotInFingerprint("follows from Report")] Datacenter Datacenter,
        ManagerCapacity Report,
        Instant At);

    /// <summary>Sums of the valid reports: those of the highest view. Free cores count only for managers that
    /// are not silent.</summary>
    private sealed class Datacenter(DatacenterName name)
    {
        public DatacenterName Name { get; } = name;

        [field: NotInFingerprint("follows from _managers")]
        public SortedKeys<NodeId> Members { get; } = [];

        public long View { get; set; }

        public Instant? HeardAt { get; set; }

        /// <summary>Whether a slot of this gate has joined its queue since.</summary>
        public bool HasUnreported { get; set; }

        [field: NotInFingerprint("follows from _managers")]
        public long Total { get; set; }

        [field: NotInFingerprint("follows from _managers")]
        public long Free { get; set; }
    }
}
