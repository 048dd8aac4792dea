using System.Diagnostics;
using System.Globalization;
using System.Text.RegularExpressions;
using Hyperscale.Det.Decisions.IdempotentSubmissions;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results.LoadLimits;
using Hyperscale.Det.Shell.Cli.Client;
using Hyperscale.Det.Shell.Cli.Reports;
using Hyperscale.Det.Shell.Cli.Terminal;
using Hyperscale.Det.Shell.Cli.Views;
using Hyperscale.Det.Shell.Node.Json;

namespace Hyperscale.Det.Shell.Cli.Commands.Jobs;

/// <summary>Carries out what <see cref="LimitSearch"/> decides.</summary>
internal sealed partial class LimitRun(
    LimitPlan plan,
    SearchBookmark bookmark,
    LimitView view,
    GateClient client,
    Interrupts interrupts,
    CliContext context)
{
    private readonly JobFollower _follower = new(client, interrupts, context);
    private readonly long _began = context.Time.GetTimestamp();
    private readonly List<LimitJobJson> _jobs = [];
    private readonly LimitNotes _notes = new();
    private readonly NextIterations _nextRuns = new();

    // A cancellation between two trials is stored with the earlier one.
    private JobId? _lastTrial;

    /// <summary>Whether another command may run the same search: the user gave the key and the gates.
    /// </summary>
    public bool IsKeyShared { get; init; }

    private Instant Now => new(context.Time.GetElapsedTime(_began).Ticks * TimeSpan.NanosecondsPerTick);

    /// <exception cref="CliException">A gate refused a step, or no gate answered.</exception>
    public async Task<LimitJson> SearchAsync()
    {
        try
        {
            return await StepUntilFinishedAsync();
        }
        catch (CliException e) when (e.Code == ExitCode.Unreachable)
        {
            throw new CliException(
                e.Code, [.. WithoutKeyAdvice(e), "to go on with the search, repeat the same command"]);
        }
    }

    /// <summary>The job that a gate names when it refuses an expired key; null for other refusals.</summary>
    public static JobId? JobOfExpiredKey(string refusal) =>
        JobId.TryParse(UsedFor().Match(refusal).Groups[1].Value, out var id) ? id : null;

    // The advice for a single job names the key of a step, which would start another search.
    private static IEnumerable<string> WithoutKeyAdvice(CliException error) =>
        error.Messages.Select(message => message.Split("; to submit it again")[0]);

    private async Task<LimitJson> StepUntilFinishedAsync()
    {
        var search = new LimitSearch(plan.Config, Now);
        var outbox = new Outbox<LimitEffect>();
        LimitInput input = new LimitInput.Tick();
        while (true)
        {
            outbox.Clear();
            search.Step(input, Now, outbox);
            switch (outbox.Effects)
            {
                case [LimitEffect.Finish finish]:
                    // Another command with the same key may go on after an interrupt.
                    if (!IsKeyShared || finish.Outcome != LimitOutcome.Cancelled) await TellEndAsync();
                    return ResultOf(finish);
                case [LimitEffect.RunJob job]:
                    input = await RunAsync(job);
                    break;
                case []:
                    // Timers count whole milliseconds, and must not end early.
                    var wait = Math.Max(0, (search.NextDeadline - Now).Milliseconds + 1);
                    await Task.WhenAny(
                        Task.Delay(TimeSpan.FromMilliseconds(wait), context.Time, interrupts.Asked));
                    input = new LimitInput.Tick();
                    break;
                default:
                    throw new UnreachableException($"unhandled {outbox[0]}");
            }

            if (interrupts.Asked.IsCancellationRequested) input = new LimitInput.Interrupted();
        }
    }

    private async Task<LimitInput> RunAsync(LimitEffect.RunJob job)
    {
        var name = string.Create(CultureInfo.InvariantCulture, $"{job.Number}-{job.Level}");
        if (await IsCancelledAsync(_lastTrial)) return new LimitInput.Interrupted();
        StatusJson first;
        bool isKnown;
        try
        {
            (first, isKnown) = await RememberedAsync(name) is { } remembered
                ? (remembered, true)
                : await SubmitAsync(name, job.Level);
        }
        catch (CliException e) when (e.Code == ExitCode.JobCancelled)
        {
            foreach (var message in WithoutKeyAdvice(e)) context.WriteError(message);
            return new LimitInput.Interrupted();
        }

        // The cancellation may have missed this trial while it was submitted.
        if (!first.IsTerminal && await IsCancelledAsync(_lastTrial))
            first = await client.CancelAsync(first.Id, CancellationToken.None);
        // Whoever repeats the command after a cancellation wants to go on.
        _lastTrial = isKnown && await IsCancelledAsync(first.Id) ? null : first.Id;
        var load = plan.Jobs.LoadOf(job.Level);
        var step = job.Purpose == StepPurpose.Recovery
            ? (int?)null
            : _jobs.Count(earlier => earlier.Step is not null) + 1;
        view.JobBegan(step, job.Purpose, load, first);
        var ended = first.IsTerminal
            ? first
            : await _follower.FollowAsync(first.Id, new SilentProgress(context), !isKnown || !IsKeyShared);
        var report = EndedReport.Of(ended);
        var result = TrialReport.Read(report, plan.Spec, plan.Jobs);
        _nextRuns.Add(report);
        _jobs.Add(new LimitJobJson(
            step, ended.Id, job.Purpose, load, result.Verdict, StepTexts.Reason(result, report, plan.Jobs),
            StepTexts.Throughput(report, plan.Spec), report.Totals)
        { Result = result });
        _notes.Add(step, [.. report.Notes, .. NextIterations.RepeatedValues(report, plan.Spec)]);
        view.JobEnded(_jobs[^1]);
        var now = new WallTime(context.Time.GetUtcNow().ToUnixTimeMilliseconds());
        return new LimitInput.JobEnded(job.Number, result.Verdict, isKnown ? now - first.Ended : null);
    }

    /// <summary>Otherwise a mass cancel must reckon with a further trial for an hour.</summary>
    private async Task TellEndAsync()
    {
        try
        {
            foreach (var job in _jobs) await client.CancelAsync(job.Id, CancellationToken.None);
        }
        catch (CliException e)
        {
            context.WriteNews($"the gates may not know that this search has ended: {e.Messages[0]}");
        }
    }

    private async Task<bool> IsCancelledAsync(JobId? trial)
    {
        if (trial is not { } id) return false;
        try
        {
            var explained = await client.ExplainAsync(id, CancellationToken.None, isPatient: true);
            return explained.CancelledBy is not null;
        }
        // The trial has expired, so no cancellation has found it.
        catch (CliException e) when (e.Code == ExitCode.Usage)
        {
            return false;
        }
    }

    private async Task<StatusJson?> RememberedAsync(string name)
    {
        if (bookmark.Find(name) is not { } id) return null;
        try
        {
            var status = await client.GetAsync(id, CancellationToken.None);
            return bookmark.Has(name, status) ? status : null;
        }
        // The cluster does not have the job. If the refusal has another reason, the submission shows it.
        catch (CliException e) when (e.Code == ExitCode.Usage)
        {
            return null;
        }
    }

    private async Task<(StatusJson Job, bool IsKnown)> SubmitAsync(string name, long level)
    {
        Invariant.Holds(IdempotencyKey.TryParse($"{bookmark.Key}/{name}", out var key));
        JobId id;
        bool isKnown;
        try
        {
            var file = plan.FileAt(level, _nextRuns.Of);
            var accepted = await _follower.SubmitAsync(plan.File, plan.Target, key, file);
            (id, isKnown) = (accepted.Id, accepted.WasDuplicate);
        }
        catch (CliException e) when (JobOfExpiredKey(e.Message) is { } known)
        {
            (id, isKnown) = (known, true);
        }

        var status = await client.GetAsync(id, CancellationToken.None, isPatient: true);
        bookmark.Add(name, status);
        return (status, isKnown);
    }

    private LimitJson ResultOf(LimitEffect.Finish finish)
    {
        var jobs = plan.Jobs;
        var result = new LimitJson(
            plan.Name, finish.Outcome, "", jobs.Unit, LoadOf(finish.Held), LoadOf(finish.Missed),
            jobs.LoadOf(plan.Config.LevelMin), jobs.LoadOf(plan.Config.LevelMax),
            [.. DefaultLimits.DescribeThresholds(plan.Spec)],
            [.. jobs.Notes(), .. _notes.All], _jobs);
        return result with { Text = view.Sentence(result) };

        decimal? LoadOf(long? level) => level is { } known ? jobs.LoadOf(known) : null;
    }

    [GeneratedRegex(@"the key was used for job ([0-9-]+);")]
    private static partial Regex UsedFor();
}
