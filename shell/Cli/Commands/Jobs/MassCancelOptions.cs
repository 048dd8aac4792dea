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
        await client.FindReadyGateAsync(cancellation);
        var done = await client.CancelAsync(filter, cancellation);
        foreach (var job in done.Jobs.Where(job => job.Doubt is null))
            context.Out.WriteLine(Figures.Clean($"{Describe(job.Id, job.Name, job.Owner)} cancelled"));
        foreach (var job in done.Skipped)
            context.WriteError($"{Describe(job.Id, job.Name, job.Owner)} goes on: its file does not name all "
                + "its hosts; if it loads this one, cancel it by its id");
        if (!done.IsStopped) throw new CliException(ExitCode.Unreachable, [.. ListDoubts(done)]);
        var waiting = done.Jobs.Count(job => job.Was == JobState.Accepted);
        context.Out.WriteLine(done.Jobs.Count == 0
            ? "no such job runs or waits; nothing was cancelled"
            : $"cancelled {done.Jobs.Count - waiting} running and {waiting} waiting; their load has stopped");
    }

    private static IEnumerable<string> ListDoubts(CancelledJobsJson done)
    {
        foreach (var job in done.Jobs.Where(job => job.Doubt is not null))
            yield return $"{Describe(job.Id, job.Name, job.Owner)} may still run: {job.Doubt}";
        if (done.Unreached is { } why) yield return $"jobs may be missing here, and still run: {why}";
        yield return "to stop that load, run 'hyperscale stop-load --all' on a manager's host in each such "
            + "datacenter, or on its workers' hosts";
    }

    private static string Describe(JobId id, string name, string? owner) =>
        $"job {id} '{name}'{(owner is null ? "" : $" of {owner}")}";
}
