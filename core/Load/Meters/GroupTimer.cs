using Hyperscale.Det.Jobs;
using Hyperscale.Det.Jobs.Scenarios;
using Hyperscale.Det.Jobs.Scenarios.Iterations;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Load.Meters;

/// <summary>Times the groups of one user. A page with its assets is a group of one step.</summary>
/// <remarks>A group's time is the sum of its latencies, so it has no think time and no delay of the
/// generator. It counts once: when it is over, or at its first failure.</remarks>
internal sealed class GroupTimer(ScenarioProgram program)
{
    // The outer one first.
    private readonly List<OpenGroup> _open = [];

    /// <param name="meter">Takes the groups that begin with this step.</param>
    public void BeginStep(Iteration iteration, LoadMeter meter)
    {
        var known = _open.Count;
        for (var pass = iteration.Group; pass is { HasBegun: false }; pass = pass.Outer)
        {
            pass.HasBegun = true;
            if (iteration.MissedThinking is null || pass.OnlyCleansUp)
                _open.Insert(known, new OpenGroup(pass, meter));
        }

        if (iteration.Current.PageRow is { } row)
            _open.Add(new OpenGroup(new(row, null), meter) { IsPage = true });
    }

    /// <summary>The user has waited so long for the target.</summary>
    public void Add(Duration? time, long bytes)
    {
        foreach (var group in _open)
            (group.Time, group.Bytes) = ((group.Time + time) ?? group.Time ?? time, group.Bytes + bytes);
    }

    /// <param name="hasFailed">Whether this step has.</param>
    /// <param name="lacksAssets">That fails only the page.</param>
    public void EndStep(bool hasFailed, Instant at, bool lacksAssets = false)
    {
        while (_open is [.., var last] && (hasFailed || last.IsPage || last.Pass.IsOver))
        {
            last.Meter.Pass(
                last.Pass.Row, last.Time, last.Bytes, hasFailed || (last.IsPage && lacksAssets), at);
            _open.RemoveAt(_open.Count - 1);
        }
    }

    /// <summary>The load has ended within its groups. They have no time, but a threshold must see how long
    /// they have taken so far.</summary>
    public void Cut()
    {
        foreach (var group in _open)
            if (group.Time is { } time)
                group.Meter.Waits.RecordOpen(program.GroupNames[group.Pass.Row], Phase.Run, time);
        _open.Clear();
    }

    /// <summary>The iteration never began.</summary>
    public void Withdraw() => _open.Clear();

    private sealed record OpenGroup(GroupPass Pass, LoadMeter Meter)
    {
        public bool IsPage { get; init; }

        public Duration? Time { get; set; }

        public long Bytes { get; set; }
    }
}
