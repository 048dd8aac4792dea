using System.Collections.Concurrent;
using System.Globalization;
using System.Text;

namespace Hyperscale.Det.Sim.Studies.Day;

/// <summary>Measures what each decision gains on an ordinary day: against the same day without it, and
/// against a router that knows the truth.</summary>
public sealed class DayStudy
{
    private static readonly Gain[] Gains =
    [
        new("AD-40", "double loads", DayVariant.WithoutKeys, day => day.DoubleLoads),
        new("AD-41", "spoiled neighbours", DayVariant.WithoutGuards, day => day.Spoiled),
        new("AD-42", "jobs in a bad datacenter", DayVariant.WithoutSlo, day => day.InBadDatacenter, true),
        new("AD-43", "time waited, s", DayVariant.WithoutSpillover, day => day.WaitedSeconds, true),
        new("AD-44", "load lost, s", DayVariant.WithoutRetries, day => day.LostSeconds),
        new("AD-45", "delay, s", DayVariant.WithoutLearning, day => day.DelaySeconds, true),
    ];

    private readonly ILookup<DayVariant, DayMeasures> _days;

    /// <param name="onRun">Gets the number of ended runs and of all runs, from any thread.</param>
    public DayStudy(ulong firstSeed, int seeds, Action<int, int>? onRun = null)
    {
        var runs = (from n in Enumerable.Range(0, seeds)
                    from variant in Enum.GetValues<DayVariant>()
                    select (Seed: firstSeed + (ulong)n, Variant: variant)).ToList();
        var measures = new ConcurrentDictionary<(ulong, DayVariant), DayMeasures>();
        var atOnce = new ParallelOptions { MaxDegreeOfParallelism = Environment.ProcessorCount };
        Parallel.ForEach(runs, atOnce, run =>
        {
            measures[run] = Measure(run.Seed, run.Variant);
            onRun?.Invoke(measures.Count, runs.Count);
        });
        _days = runs.ToLookup(run => run.Variant, run => measures[run]);
    }

    /// <summary>Those of the ordinary days, and of the days without trouble.</summary>
    public IEnumerable<string> FalseAlarms =>
        _days[DayVariant.Ordinary].Concat(_days[DayVariant.Calm]).SelectMany(day => day.FalseAlarms);

    public static DayMeasures Measure(ulong seed, DayVariant variant, int hours = DayPlan.HoursMax) =>
        new DayWorld(new DayPlan(seed, variant == DayVariant.Calm, hours), variant).Run();

    /// <summary>The means of a day, as Markdown.</summary>
    public string ToTable()
    {
        var text = new StringBuilder(
            "| Decision | Measure | Without it | With it | Knowing the truth | Share of that gain |\n");
        text.Append("|---|---|---:|---:|---:|---:|\n");
        foreach (var (name, measure, variant, of, isRouting) in Gains)
        {
            var (without, with) = (_days[variant].Average(of), _days[DayVariant.Ordinary].Average(of));
            var best = _days[DayVariant.Oracle].Average(of);
            Say($"| {name} | {measure} | {without:N1} | {with:N1} | ");
            if (isRouting && without > best)
                Say($"{best:N1} | {100 * (without - with) / (without - best):F0}% |\n");
            else text.Append("| |\n");
        }

        var days = _days[DayVariant.Ordinary].ToList();
        Say($"\nMeans of {days.Count} simulated days with {days.Average(day => day.Jobs):F0} jobs each.\n");
        Say($"False alarms on all these days: {days.Sum(day => day.FalseAlarms.Count)}. ");
        Say($"Without their troubles: {_days[DayVariant.Calm].Sum(day => day.FalseAlarms.Count)}.\n");
        return text.ToString();

        void Say(FormattableString line) => text.Append(line.ToString(CultureInfo.InvariantCulture));
    }

    /// <param name="IsRouting">Whether a better router could gain more.</param>
    private sealed record Gain(
        string Decision, string Measure, DayVariant Without, Func<DayMeasures, double> Of,
        bool IsRouting = false);
}
