using Hyperscale.Det.Results;
using Hyperscale.Det.Shell.Cli.Reports;
using Hyperscale.Det.Shell.Cli.Terminal;
using Hyperscale.Det.Shell.Node.Json;

namespace Hyperscale.Det.Shell.Cli.Views;

/// <summary>Requests a second of each workflow in each slot, over the last few seconds.</summary>
internal sealed class RateMeter(TimeProvider time)
{
    private static readonly TimeSpan Window = TimeSpan.FromSeconds(4);
    private static readonly TimeSpan AgeMax = TimeSpan.FromSeconds(15);

    private readonly Dictionary<(int Slot, int Workflow), Queue<(long At, long Requests)>> _samples = [];
    private long _heardAt;

    public void Add(StatusJson status)
    {
        var now = _heardAt = time.GetTimestamp();
        foreach (var slot in status.Slots)
        {
            for (var i = 0; i < slot.Workflows.Count; i++)
                Add((slot.Slot, i), now, slot.Workflows[i].Numbers.Requests);
        }
    }

    /// <summary>The numbers of the whole job so far; empty before its first request.</summary>
    public string Text(StatusJson status)
    {
        var all = status.Slots.SelectMany(slot => slot.Workflows.Select((workflow, i) => (
            workflow.Numbers, workflow.Phase, Rate: Of(slot.Slot, i) ?? 0))).ToList();
        if (all.All(w => w.Numbers.Requests == 0))
            return all.Exists(w => w.Numbers.IsUnknown) ? $"numbers {NumbersText.Unknown}" : "";
        var running = all.Where(w => w.Phase == WorkflowPhase.Running).ToList();
        var isOld = time.GetElapsedTime(_heardAt) > AgeMax;
        var rate = isOld || status.Slots.Any(slot => slot.SilentSeconds is not null)
            ? $"rate {NumbersText.Unknown}"
            : $"{Figures.Rate(running.Sum(w => w.Rate))}/s";
        var p95 = running.Max(w => w.Numbers.P95Ms);
        return $"{Figures.Counted(all.Sum(w => w.Numbers.Requests), "request")}, {rate}, "
            + Figures.Counted(all.Sum(w => w.Numbers.Errors), "error")
            + (p95 is null ? "" : $", highest p95 {Figures.Milliseconds(p95)} ms");
    }

    /// <summary>Null as long as fewer than two numbers are known.</summary>
    private double? Of(int slot, int workflow)
    {
        if (!_samples.TryGetValue((slot, workflow), out var samples) || samples.Count < 2) return null;
        var (first, last) = (samples.Peek(), samples.Last());
        // Users who think or wait for so long have sent nothing.
        if (time.GetElapsedTime(last.At, _heardAt) > Window) return 0;

        var seconds = time.GetElapsedTime(first.At, last.At).TotalSeconds;
        return seconds > 0 ? (last.Requests - first.Requests) / seconds : null;
    }

    private void Add((int, int) key, long now, long requests)
    {
        if (!_samples.TryGetValue(key, out var samples)) _samples[key] = samples = [];
        // A retried workflow begins to count anew, and an unchanged number is news of something else.
        if (samples.Count > 0 && samples.Last().Requests > requests) samples.Clear();
        if (samples.Count > 0 && samples.Last().Requests == requests) return;
        samples.Enqueue((now, requests));
        while (samples.Count > 2 && time.GetElapsedTime(samples.Peek().At, now) > Window) samples.Dequeue();
    }
}
