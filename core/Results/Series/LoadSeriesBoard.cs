using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Results.Series;

/// <summary>The jobs whose numbers a gate gives to dashboards at one time.</summary>
/// <param name="Jobs">Running ones first.</param>
/// <param name="Omitted">Jobs beyond <see cref="JobsMax"/>.</param>
public sealed record ShownLoads(WallTime At, IReadOnlyList<JobStatus> Jobs, int Omitted)
{
    public const int JobsMax = 200;

    /// <summary>An ended job stays so long, so that a scrape gets its last numbers.</summary>
    public static readonly Duration Linger = Duration.FromMinutes(2);
}

/// <summary>Bounds the series of one process, and keeps their counters from falling.</summary>
/// <remarks>A new manager can report less than the one before. A dashboard would take that for a restart, and
/// count all requests again.</remarks>
public sealed class LoadSeriesBoard
{
    /// <summary>Steps of all workflows, datacenters and jobs together.</summary>
    public const int StepsMax = 1000;

    private SortedMap<string, LoadSeries> _shown = [];

    /// <param name="gates">Those of the process.</param>
    /// <returns>The series, and how many jobs lack some or all of theirs.</returns>
    public (IReadOnlyList<LoadSeries> Series, int Omitted) Read(IReadOnlyList<ShownLoads> gates)
    {
        (var earlier, _shown) = (_shown, []);
        var (room, omitted) = (StepsMax, gates.Sum(gate => gate.Omitted));
        var jobs = gates.SelectMany(gate => gate.Jobs).OrderBy(job => job.IsTerminal ? 1 : 0);
        foreach (var job in jobs.DistinctBy(job => job.Id))
        {
            foreach (var fresh in LoadSeries.Of(job))
            {
                var key = $"{job.Id}\n{fresh.Workflow}\n{fresh.Datacenter}";
                var series = earlier.TryGetValue(key, out var before) ? fresh.AtLeast(before) : fresh;
                if ((room -= Math.Max(1, series.Steps.Count) + series.Groups.Count) < 0) break;
                _shown.Add(key, series);
            }

            if (room < 0) omitted++;
        }

        return ([.. _shown.Values], omitted);
    }
}
