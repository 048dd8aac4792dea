using Hyperscale.Det.Jobs;
using Hyperscale.Det.Jobs.Scenarios;
using Hyperscale.Det.Jobs.Scenarios.Http;
using Hyperscale.Det.Jobs.Scenarios.Iterations;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Load.Meters;
using Hyperscale.Det.Results;

namespace Hyperscale.Det.Load;

/// <summary>A step of a parallel group, with its redirects. It counts like any other step.</summary>
/// <param name="branch">Has its values, and judges its response.</param>
internal sealed class ParallelStep(ParallelBatch batch, Iteration branch)
    : ParallelRequest(batch, branch.Index, ServerOf(branch))
{
    private static readonly PageUrl Nowhere = new(IsTls: false, "", "/");

    public Iteration Branch => branch;

    public override int Step => branch.Index;

    public override IReadOnlyList<string> Values => branch.Values;

    public override bool MayShowSuccess => Meter.Watch is { } watch && (watch.WantsAll || branch.HasRules);

    private protected override IterationTrace? Trace => branch.Trace;

    private SeenRequests Seen => new(Batch.Load.Load.Program, branch);

    public override string? OnBodyWritten(byte[] body) => branch.TakeBody(body);

    public override void OnRedirected(Response response)
    {
        Batch.Load.OnInput(response.At);
        User.TellSession(response.Status);
        Count(null, response.Latency, response.Bytes, response.At);
        if (IsWatched(null)) Show(Seen.WithResponse(null, response), response.At);

        Meter = User.MeterAt(response.At);
        if (Batch.Sender.MayGoOn(response.At))
        {
            Batch.Load.Emit(LoadAction.Follow, this);
            return;
        }

        Batch.Cut(hadMore: true);
        End(response.At);
    }

    public override void OnResponse(
        Response response, in ResponseView view, ResponseFaults faults, RequestTiming timing)
    {
        Batch.Load.OnInput(response.At);
        User.TellSession(response.Status);
        var verdict = branch.Take(view, isSound: faults.ErrorWith(null) is null);
        verdict = verdict with { Error = faults.ErrorWith(verdict.Error) };
        if (IsWatched(verdict.Failure)) Show(Seen.Judged(verdict, response, view), response.At);

        Meter.Check(Step, verdict.FailedChecks);
        Count(verdict.Error, response.Latency, response.Bytes, response.At, verdict.SoftError);
        TimeRedirects();
        End(response.At);
    }

    public override void OnUnsendable(string fault, Instant now)
    {
        var error = RequestErrors.Unsent(branch.Current.Step.Name, fault);
        if (IsWatched(error)) Show(new SeenRequest(Step, error), now, wasWritten: false);
        OnRefused(error, now);
    }

    private protected override void CountUnsent(string error, Instant now)
    {
        Meter.Refuse(Step, error, now);
        branch.Fail();
    }

    private protected override void OnUnanswered(string error, Instant at)
    {
        // No check holds without a response.
        Meter.Check(Step, ulong.MaxValue);
        if (IsWatched(error)) Show(Seen.Unanswered(error), at);
        branch.Fail();
        TimeRedirects();
    }

    // The host tells of a URL that is not valid.
    private static string ServerOf(Iteration branch) =>
        Nowhere.Resolve(branch.Current.Request.Url.Fill(branch.Values))?.Server ?? "";

    private void TimeRedirects()
    {
        if (HasLatency && branch.Current.Step.Request.Redirects > 0)
            Meter.TrafficOf(Step).Record(Phase.WithRedirects, Length.Nanoseconds);
    }
}
