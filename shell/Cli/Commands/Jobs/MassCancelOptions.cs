using System.CommandLine;
using System.CommandLine.Parsing;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results;
using Hyperscale.Det.Shell.Cli.Client;
using Hyperscale.Det.Shell.Cli.Terminal;
using Hyperscale.Det.Shell.Node.Json;

namespace Hyperscale.Det.Shell.Cli.Commands.Jobs;

/// <summary>The part of <c>cancel</c> that is about many jobs.</summary>
internal sealed class MassCancelOptions
{
    private readonly Option<bool> _all = new("--all") { Description = "Cancel all jobs that run or wait" };

    private readonly Option<string?> _target = new("--target")
    {
        HelpName = "HOST",
        Description = "Cancel the jobs that load this host or URL. A port counts only if you write one",
    };

    private readonly Option<string?> _owner = new("--owner")
    {
        HelpName = "NAME",
        Description = "Cancel the jobs that the token of this name has submitted",
    };

    public IEnumerable<Option> All => [_all, _target, _owner];

    public bool IsGiven(CommandResult result) =>
        result.GetResult(_all) is { Implicit: false, Tokens: [] or [{ Value: "true" }] }
        || result.GetResult(_target) is not null || result.GetResult(_owner) is not null;

    public async Task RunAsync(
        ParseResult parsed, GateClient client, CliContext context, CancellationToken cancellation)
    {
        var faults = new List<FaultJson>();
        var filter = JobFilterText.ReadForCancel(parsed.GetValue(_target), parsed.GetValue(_owner), faults);
        if (faults is [var fault, ..])
            throw new CliException(ExitCode.Usage, $"--{fault.Path}: {fault.Message}");
        var done = await CancelAsync(client, filter, cancellation);
        foreach (var job in done.Jobs.Where(job => job.Doubt is null))
        {
            var end = job.IsCancelled ? " cancelled" : ": its load had already ended";
            if (job.RunsAfter) end += "; its after steps still send requests";
            context.Out.WriteLine(Figures.Clean(Describe(job.Id, job.Name, job.Owner) + end));
        }

        foreach (var name in done.Searches)
            context.Out.WriteLine(Figures.Clean($"no further trial of '{name}' will start"));
        if (!done.IsStopped) throw new CliException(ExitCode.Unreachable, [.. ListDoubts(done)]);

        var all = done.Jobs.Count(job => job.IsCancelled);
        var waiting = done.Jobs.Count(job => job is { IsCancelled: true, Was: JobState.Accepted });
        if (all == 0 && done.Searches.Count > 0) return;
        context.Out.WriteLine(all == 0
            ? "no such job runs or waits; nothing was cancelled. 'hyperscale jobs' lists all jobs"
            : $"cancelled {all - waiting} running and {waiting} waiting; their load has stopped");
    }

    private static async Task<CancelledJobsJson> CancelAsync(
        GateClient client, JobFilter filter, CancellationToken cancellation)
    {
        try
        {
            await client.FindReadyGateAsync(cancellation);
            return await client.CancelAsync(filter, cancellation);
        }
        catch (CliException e) when (e.Code == ExitCode.Unreachable)
        {
            throw new CliException(e.Code, [.. e.Messages, CancelledLoad.WithoutGates]);
        }
        catch (CliException e) when (e.Problem?.Faults is [{ Path: "?owner" } fault])
        {
            throw new CliException(e.Code, $"--owner: {fault.Message}");
        }
    }

    private static IEnumerable<string> ListDoubts(CancelledJobsJson done)
    {
        const string where = "it can reach this host through a script, a redirect, a value, a proxy or its "
            + "before and after steps; if it does";
        var ended = done.Skipped.Where(job => job.State is JobState.Completed or JobState.Failed).ToList();
        foreach (var job in done.Skipped.Except(ended))
            yield return $"{Describe(job.Id, job.Name, job.Owner)} goes on: {where}, cancel it by its id";
        foreach (var name in ended.Select(trial => trial.Name).Distinct())
            yield return $"the search of '{name}' may go on: {where}, stop its command";
        var unsure = done.Jobs.Where(job => job.Doubt is not null).ToList();
        foreach (var job in unsure)
            yield return $"{Describe(job.Id, job.Name, job.Owner)} may still run: {job.Doubt}";
        if (done.Unreached is { } why)
            yield return $"{(done.Jobs is [] ? "nothing was cancelled" : "more jobs may still run")}: {why}";
        if (unsure.Count > 0 || done.Unreached is not null) yield return CancelledLoad.WithoutGates;
    }

    private static string Describe(JobId id, string name, string? owner) =>
        $"job {id} '{name}'{(owner is null ? "" : $" of {owner}")}";
}
