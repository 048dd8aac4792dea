using System.Globalization;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results.LoadLimits;
using Hyperscale.Det.Shell.Cli.Reports;
using Hyperscale.Det.Shell.Cli.Terminal;
using Hyperscale.Det.Shell.Node.Json;

namespace Hyperscale.Det.Shell.Cli.Views;

/// <summary>Shows a search for a limit: each job as it runs, then a table and the answer.</summary>
internal sealed class LimitView(TrialJobs jobs, CliContext context)
{
    public void Begin(LimitConfig config, Duration length) => context.Out.WriteLine(
        $"search: {Load(jobs.LoadOf(config.LevelMin))} to {Load(jobs.LoadOf(config.LevelMax))} on the "
        + $"target, in trials of {length}");

    /// <param name="step">Null for a check of recovery.</param>
    public void JobBegan(int? step, StepPurpose purpose, decimal load, StatusJson job) =>
        context.Out.WriteLine(
            (step is { } n ? $"trial {Figures.Count(n)} ({Figures.Word(purpose)})" : "recovery check")
            + $": {Load(load)}, job {job.Id}{(job.IsTerminal ? ", which has ended" : "")}");

    public void JobEnded(LimitJobJson job) =>
        Screen.Line(Figures.Clean($"  {Figures.WithReason(Word(job), job.Reason)}"), Word(job), context);

    public void End(LimitJson result, IEnumerable<string> reports)
    {
        Screen.Draw(SheetOf(result), context);
        // The plan has shown its own notes before the load.
        foreach (var note in result.Notes.Except(jobs.Notes()))
            Screen.Line(Figures.Clean($"note: {note}"), "note", context);
        foreach (var path in reports) context.Out.WriteLine($"report: {path}");
        context.Out.WriteLine(Figures.Clean($"limit: {result.Text}"));
    }

    /// <summary>The outcome in words, and what to do next.</summary>
    public string Sentence(LimitJson result)
    {
        var missed = result.Jobs.LastOrDefault(job => job.Step is not null && job.Load == result.Missed);
        var soFar = (result.Held is { } held ? $"{Load(held)} held" : "no load has held")
            + (missed is null ? "" : $", and {Load(missed.Load)} did not");
        return result.Outcome switch
        {
            LimitOutcome.TargetLimit =>
                $"{Load(result.Held!.Value)}; at {Load(missed!.Load)} the target {Deed(missed)}",
            LimitOutcome.MaximumHolds =>
                $"not reached; even the maximum of {Load(result.Max)} holds. Raise --max to find it",
            LimitOutcome.NothingHolds => $"not even {Load(result.Min)} held; the target "
                + $"{Deed(missed!)}. Check the job with 'hyperscale try', or lower --min",
            LimitOutcome.GeneratorLimit => OfGenerators(result, missed!),
            LimitOutcome.NotRecovered => "unknown; the target did not recover, and still "
                + $"{Deed(result.Jobs[^1])} at {Load(result.Jobs[^1].Load)}. Before that, {soFar}. Check "
                + "the target, or raise --pause",
            LimitOutcome.Unsteady => $"unknown; the same loads held in some of {result.Steps} trials, and "
                + $"not in others. At the end, {soFar}. Raise --step",
            LimitOutcome.Failed => $"unknown; job {result.Jobs[^1].Id} failed, and 'hyperscale explain' says "
                + $"why. Before that, {soFar}",
            LimitOutcome.Cancelled => $"unknown; the search was cancelled. Before that, {soFar}",
            LimitOutcome.Undecided => $"undecided; at {Load(result.Jobs[^1].Load)} "
                + $"{result.Jobs[^1].Reason}. Before that, {soFar}",
        };
    }

    private static string Deed(LimitJobJson job) => StepTexts.Deed(job);

    private string OfGenerators(LimitJson result, LimitJobJson missed)
    {
        var crossed = result.Jobs.Where(job => job is { Step: not null, Verdict: LoadVerdict.Crossed })
            .Where(job => job.Load >= missed.Load).MinBy(job => job.Load);
        var cause = StepTexts.IsAboutRows(missed)
            ? "the job had too few rows to test the target"
            : "the load generators reached their own limit";
        return (result.Held is { } held ? $"at least {Load(held)}" : "unknown")
            + $"; at {Load(missed.Load)} {cause}: {missed.Reason}"
            + (crossed is null ? "" : $". The target crossed a threshold at {Load(crossed.Load)}");
    }

    private Sheet SheetOf(LimitJson result) => new(
        [
            new("trial", true), new(jobs.ShownUnit, true), new("successes/s", true), new("errors", true),
            new("dropped", true), new("p50 ms", true), new("p95 ms", true), new("p99 ms", true),
            new("result"),
        ],
        result.Jobs.Select(job => (IReadOnlyList<string>)
        [
            job.Step is { } step ? Figures.Count(step) : Figures.None,
            job.Load.ToString("0.###", CultureInfo.InvariantCulture),
            Figures.Rate((double)job.Throughput),
            ConclusionText.ErrorShare(job.Numbers.Errors, job.Numbers.Requests),
            Figures.Count(job.Numbers.Dropped),
            Figures.Milliseconds(job.Numbers.P50Ms),
            Figures.Milliseconds(job.Numbers.P95Ms),
            Figures.Milliseconds(job.Numbers.P99Ms),
            Word(job),
        ]));

    private static string Word(LimitJobJson job) => (job.Step, job.Verdict) switch
    {
        (null, LoadVerdict.Held) => "recovered",
        (null, LoadVerdict.Crossed) => "not recovered",
        (_, LoadVerdict.GeneratorLimit) when StepTexts.IsAboutRows(job) => "too few rows",
        (_, LoadVerdict.GeneratorLimit) => "generators",
        _ => Figures.Word(job.Verdict),
    };

    private string Load(decimal load) => jobs.Described(load);
}
