using Hyperscale.Det.Decisions.RetriesAndBestEffort;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Sim.Search.Small.Retries;

/// <summary>All that the leading gate has heard of a started slot.</summary>
internal sealed class HeardSlot(Instant since)
{
    public static readonly Duration SilentAfter = Duration.FromSeconds(15);

    private readonly List<(Instant At, SlotActivity Does)> _reports =
        [(since, new SlotActivity(WaitsForCores: false, Works: true))];

    public Instant At => _reports[^1].At;

    public SlotActivity Activity => _reports[^1].Does;

    public void Add(SlotActivity? activity, Instant now) => _reports.Add((now, activity ?? Activity));

    /// <summary>Its term stands still while a workflow waits for cores, unless it falls silent. Only the time
    /// in which nothing runs counts against <c>maxWait</c>, and only if this leader has seen it.</summary>
    public Instant GetDeadline(Instant waitsUntil, Instant start)
    {
        var end = Instant.Later(At, _reports[0].At + CompletionTruth.Term + Sum(does => does.WaitsForCores));
        if (!Activity.WaitsForCores) return end;
        end = Instant.Later(end, At + SilentAfter);
        if (Activity.Works) return end;
        var unseen = Instant.Later(_reports[0].At, start) - start;
        return Instant.Sooner(end, waitsUntil + unseen + Sum(does => does.Works || !does.WaitsForCores));
    }

    private Duration Sum(Func<SlotActivity, bool> counts) => _reports.Zip(_reports.Skip(1))
        .Where(span => counts(span.First.Does))
        .Aggregate(Duration.Zero, (sum, span) => sum + (span.Second.At - span.First.At));
}
