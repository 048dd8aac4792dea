using System.Threading.Channels;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes.Client;
using Hyperscale.Det.Nodes.Quotas;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Results;
using Hyperscale.Det.Shell.Node.Access;
using Hyperscale.Det.Shell.Node.Json;

namespace Hyperscale.Det.Shell.Node.Http;

/// <summary>Cancels many jobs at once. It runs a <see cref="MassCancel"/> against its gate.</summary>
internal sealed class MassCancelEndpoint(GateCalls gate, ApiOptions options)
{
    private readonly JsonResponse _json = new(options.ReadWithin);

    public ApiRoute Route => new(
        "cancelJobs", "DELETE", "/v1/jobs",
        "cancel all jobs with ?all=true, or those of a ?target= or an ?owner=, and wait until their load has "
        + "stopped",
        CancelAsync)
    {
        Query = [new("all", "boolean"), new("target"), new("owner")],
        Gives = ApiJson.Compact.CancelledJobsJson,
        Statuses = [StatusCodes.Status200OK, StatusCodes.Status202Accepted],
        Needs = AccessRole.Submit,
        Change = "cancel",
    };

    private static ProblemJson? ReadFilter(HttpContext context, out JobFilter filter)
    {
        var query = context.Request.Query;
        var faults = new List<FaultJson>();
        filter = JobFilterText.ReadForCancel(query["target"], query["owner"], faults);
        if (faults is [var fault, ..]) return Problems.BadQuery(fault.Path, fault.Message);
        // A script with an empty job id also comes here.
        if (filter is { Target: null, Owner: null } && !(bool.TryParse(query["all"], out var all) && all))
            return Problems.BadQuery("all", "must be true to cancel all jobs; or give a target or an owner");
        RequestAccess.Tell(context, $"all{JobFilterText.QueryOf(filter)}");
        var rights = new CancelRights(RequestAccess.FindOnlyOwner(context));
        return rights.CoversAll(filter) ? null : Problems.NotOwner(RequestAccess.DescribeCaller(context));
    }

    private async Task CancelAsync(HttpContext context)
    {
        if (ReadFilter(context, out var filter) is { } problem)
        {
            await Problems.WriteAsync(context, problem);
            return;
        }

        var machine = new MassCancel(filter, RequestAccess.DescribeCaller(context), Instant.Zero);
        await RunAsync(machine, context.RequestAborted);
        if (await CheckOwnerAsync(filter, machine.Report, context.RequestAborted) is { } refusal)
        {
            await Problems.WriteAsync(context, refusal);
            return;
        }

        var answer = CancelledJobsJson.From(machine.Report);
        RequestAccess.TellOutcome(
            context, answer.IsStopped, [.. answer.Jobs.Where(job => job.IsCancelled).Select(job => job.Id)]);
        if (!answer.IsStopped) context.Response.StatusCode = StatusCodes.Status202Accepted;
        await _json.WriteAsync(context, answer, ApiJson.Compact.CancelledJobsJson);
    }

    private async Task<ProblemJson?> CheckOwnerAsync(
        JobFilter filter, MassCancelReport report, CancellationToken gone)
    {
        if (filter.Owner is not { } owner) return null;
        var hasToken = options.Tokens?.HasName(owner) == true;
        if (OwnerCheck.FindSearch(owner, hasToken, report) is not { } search) return null;

        var advice = options.Tokens is null
            ? "this gate has no tokens, so its jobs have no owner; cancel them by id or by target"
            : "check the spelling";
        return OwnerCheck.Judge(await gate.AskAsync(search, gone)) switch
        {
            OwnerVerdict.Real => null,
            OwnerVerdict.Unknown => Problems.BadQuery(
                "owner", $"is '{owner}', but no token and no job has this name; {advice}"),
            OwnerVerdict.Unsearched => Problems.Unanswered(
                $"no token has the name '{owner}', and the gates could not search all ended jobs for it"),
        };
    }

    private async Task RunAsync(MassCancel machine, CancellationToken gone)
    {
        // The machine bounds its open requests, and so this queue.
        var inputs = Channel.CreateUnbounded<Task<MassCancelInput>>();
        var tick = Task.FromResult<MassCancelInput>(new MassCancelInput.Tick());
        var requests = new Outbox<ClientRequest>();
        var began = options.Time.GetTimestamp();
        using var timer = options.Time.CreateTimer(
            _ => inputs.Writer.TryWrite(tick), null, TimeSpan.Zero, Timeout.InfiniteTimeSpan);
        await foreach (var input in inputs.Reader.ReadAllAsync(CancellationToken.None))
        {
            // A request that has lain at a frozen gate must not cancel the jobs of a later time. But once
            // the jobs are chosen, the stop goes on without its client.
            if (machine.Phase == MassCancelPhase.List) gone.ThrowIfCancellationRequested();
            var now = new Instant(options.Time.GetElapsedTime(began).Ticks * TimeSpan.NanosecondsPerTick);
            requests.Clear();
            if (machine.Step(await input, now, requests) == MassCancelPhase.Done) return;
            foreach (var request in requests)
                _ = AskAsync(request).ContinueWith(inputs.Writer.TryWrite, TaskScheduler.Default);
            var wait = TimeSpan.FromMilliseconds((machine.NextDeadline - now).Milliseconds + 1);
            timer.Change(wait, Timeout.InfiniteTimeSpan);
        }
    }

    private async Task<MassCancelInput> AskAsync(ClientRequest request) =>
        new MassCancelInput.Answered(request, await gate.AskAsync(request, CancellationToken.None));
}
