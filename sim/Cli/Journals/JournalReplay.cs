using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes.Journals;
using Hyperscale.Det.Sim.Search.Records;

namespace Hyperscale.Det.Sim.Cli.Journals;

/// <summary>The replay of a whole journal.</summary>
/// <param name="Starts">One for each process that wrote to the file.</param>
/// <param name="Fault">Why the rest of the file cannot be read; null if all of it can.</param>
/// <param name="IsTorn">Whether the last entry is incomplete.</param>
public sealed record JournalReplay(IReadOnlyList<ReplayedStart> Starts, string? Fault, bool IsTorn)
{
    /// <param name="watcher">Sees every step. Its time line has one start after another.</param>
    public static JournalReplay Of(Stream file, StepWatcher? watcher = null)
    {
        watcher ??= new StepWatcher();
        var frames = new JournalFrames(file.Length, buffer => file.ReadExactly(buffer.Span));
        var starts = new List<ReplayedStart>();
        var verdict = JournalVerdict.Whole;
        string? fault = null;
        while (fault is null && (verdict = frames.Next(out var payload)) == JournalVerdict.Whole)
        {
            if (Take(payload, starts, watcher) is { } reason)
                fault = $"cannot read the entry before byte {frames.Position}: {reason}";
        }

        starts.LastOrDefault()?.End();
        fault ??= verdict switch
        {
            JournalVerdict.Foreign => "is not a journal; 'hyperscale gate --journal FILE' writes one",
            JournalVerdict.Damaged => $"is damaged after byte {frames.Position}; the rest is not replayed",
            _ => starts.Count == 0 ? "has no steps; look in its node's log for why it did not start" : null,
        };
        return new JournalReplay(starts, fault, verdict == JournalVerdict.Torn && starts.Count > 0);
    }

    private static string? Take(ReadOnlySpan<byte> payload, List<ReplayedStart> starts, StepWatcher watcher)
    {
        if (JournalCodec.Decode(payload, out var fault) is not { } entry) return fault;
        var last = starts.LastOrDefault();
        if (entry is not JournalEntry.Opened opened)
            return last?.TryTake(entry) == true ? null : $"{entry.GetType().Name} is out of order";
        if (RecordedNode.Create(opened, out fault) is not { } node)
            return $"{fault}; replay it with release {opened.Release}";
        last?.End();
        watcher.Record?.AddLane(opened.Id.Name, opened.Role, opened.Datacenter);
        starts.Add(new ReplayedStart(opened, node, last?.At ?? Instant.Zero, last?.LastStep ?? 0, watcher));
        return null;
    }
}
