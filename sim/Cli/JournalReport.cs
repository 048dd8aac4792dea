using System.Reflection;
using Hyperscale.Det.Sim.Cli.Journals;
using Hyperscale.Det.Sim.Cli.Pages;
using Hyperscale.Det.Sim.Search.Records;

namespace Hyperscale.Det.Sim.Cli;

/// <summary>Replays a journal and tells the user what came out.</summary>
internal static class JournalReport
{
    private const string Equal = "the replay equals the journal";

    private static readonly string Release = typeof(JournalReport).Assembly
        .GetCustomAttribute<AssemblyInformationalVersionAttribute>()!.InformationalVersion;

    public static int Replay(FileInfo journal, StepWatcher watcher, TextWriter? page)
    {
        using var file = journal.Open(FileMode.Open, FileAccess.Read, FileShare.ReadWrite);
        if (!file.CanSeek) throw new IOException($"{journal}: is not a regular file");
        var replay = JournalReplay.Of(file, watcher);
        foreach (var (index, start) in replay.Starts.Index()) Print(index + 1, start);
        if (replay.IsTorn) Console.WriteLine("the last entry is incomplete, as after a kill or a full disk");
        if (replay.Starts is [.., var last])
        {
            page?.Write(PageOf(journal, replay, watcher.Record!));
            WatchOptions.WarnOfMissedSteps(watcher, last.At);
        }

        if (replay.Fault is { } fault) Console.Error.WriteLine(Printable($"{journal}: {fault}"));
        if (replay.Starts.Any(start => start.Findings.Count > 0)) return SimCommands.Failed;
        if (replay.Fault is not null) return SimCommands.Usage;
        Console.WriteLine(Equal);
        return SimCommands.Ok;
    }

    private static void Print(int number, ReplayedStart start)
    {
        var when = start.StartedAt is { UnixMilliseconds: var wall and >= 0 }
            && wall <= DateTimeOffset.MaxValue.ToUnixTimeMilliseconds()
            ? $", {DateTimeOffset.FromUnixTimeMilliseconds(wall):u}"
            : "";
        Say($"start {number}: {start.Opened.Id}{when}, release {start.Opened.Release}");
        if (start.Opened.Release != Release)
            Say($"  this simulator is release {Release}; only the same release has to give the same states");
        Say($"  equal: the effects of {start.EqualSteps} steps, and {start.EqualStates} recorded states");
        foreach (var finding in start.Findings)
        {
            Say($"  {finding.Text}");
            if (finding.StackTrace.Length > 0) Console.WriteLine(finding.StackTrace);
        }

        Say($"  end: {start.Ending}");
    }

    private static string PageOf(FileInfo journal, JournalReplay replay, RunRecord record)
    {
        var findings = replay.Starts.SelectMany(start => start.Findings).ToList();
        record.Marks.AddRange(
            findings.Select(one => new Mark("failure", "fails", one.At, one.At, [], one.Text)));
        record.Marks.AddRange(replay.Starts.Select(start =>
            new Mark("fault", "ends", start.At, start.At, [start.Opened.Id.Name], start.Ending)));
        var first = findings.FirstOrDefault();
        var heading = new RunHeading(
            journal.Name, $"release {replay.Starts[0].Opened.Release}", first?.Text ?? replay.Fault,
            first?.StackTrace ?? replay.Fault ?? Equal);
        return RunPage.Of([RunJson.Of(record, heading, replay.Starts[^1].At)]);
    }

    private static void Say(string line) => Console.WriteLine(Printable(line));

    // A journal comes from somebody else, so its texts must not control the terminal.
    private static string Printable(string text) =>
        string.Concat(text.Select(letter => char.IsControl(letter) ? ' ' : letter));
}
