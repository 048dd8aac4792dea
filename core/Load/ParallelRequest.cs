using Hyperscale.Det.Jobs.Scenarios;
using Hyperscale.Det.Jobs.Scenarios.Iterations;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Load.Meters;
using Hyperscale.Det.Results;

namespace Hyperscale.Det.Load;

/// <summary>One of the requests that a user sends at once. It counts itself, and then tells its batch.
/// </summary>
public abstract class ParallelRequest : IRequester
{
    // Of the request that is just ending; 0 without a response.
    private int _status;

    /// <param name="row">Of the meter.</param>
    /// <param name="server">Scheme, host and port.</param>
    private protected ParallelRequest(ParallelBatch batch, int row, string server) =>
        (Batch, Row, Server, Meter) = (batch, row, server, batch.Load.Meter);

    public LoadUser User => Batch.User;

    /// <summary>Unique among the parallel requests that its machine has under way, from 0. So a host can use
    /// its buffers again.</summary>
    public int Lane { get; private set; }

    public abstract int Step { get; }

    public abstract IReadOnlyList<string> Values { get; }

    public abstract bool MayShowSuccess { get; }

    internal string Server { get; }

    /// <summary>The request that it had to wait for; null if it started at once.</summary>
    internal ParallelRequest? Before { get; private protected set; }

    /// <summary>How long it took, with its redirects.</summary>
    internal Duration Length { get; private set; }

    /// <summary>The sum of the lengths of its chain.</summary>
    internal Duration Ends { get; private set; }

    internal Instant EndedAt { get; private set; }

    internal bool HasLatency { get; private set; }

    internal bool HasFailed { get; private set; }

    internal long Bytes { get; private set; }

    private protected ParallelBatch Batch { get; }

    private protected int Row { get; }

    /// <summary>Takes the request under way.</summary>
    private protected LoadMeter Meter { get; set; }

    private protected abstract IterationTrace? Trace { get; }

    public virtual string? OnBodyWritten(byte[] body) => null;

    public void OnTimed(RequestTiming timing, bool isOpen)
    {
        (User.IsOpen, _status) = (isOpen, timing.Status);
        if (Batch.Load.LearnsProtocols && timing.Status != 0 && !HasLatency)
            Batch.Sender.Learn(Server, timing);
        Meter.Time(Row, timing, Trace);
    }

    public abstract void OnRedirected(Response response);

    public abstract void OnResponse(
        Response response, in ResponseView view, ResponseFaults faults, RequestTiming timing);

    public void OnFailed(string error, RequestTiming timing, Instant at)
    {
        // Without a connection it has no latency, but the user has waited all the same.
        if (!timing.HadConnection) Length += new Duration(timing.Elapsed);
        EndUnanswered(error, timing.HadConnection ? new(timing.Elapsed) : null, timing, at);
    }

    public void OnTimedOut(Duration waited, RequestTiming timing, Instant at) =>
        EndUnanswered(RequestErrors.TimedOut, waited, timing, at);

    public void OnRefused(string limit, Instant now)
    {
        Batch.Load.OnInput(now);
        User.IsOpen = false;
        CountUnsent(limit, now);
        (HasFailed, Batch.HasUnsent) = (true, true);
        End(now);
    }

    public abstract void OnUnsendable(string fault, Instant now);

    public void OnStopped(bool wasSent, RequestTiming timing)
    {
        var now = Batch.Load.Now;
        if (wasSent) Log(error: null, softError: null, latency: null, now);
        if (wasSent) Meter.Unanswered(Row, timing.BodyBytes, now);
        else if (Batch.Page is null && !User.IsInSetup) Meter.Drop(1, now);
        Batch.Cut(hadMore: false);
        End(now);
    }

    /// <param name="before">Has made room for it.</param>
    internal void Start(ParallelRequest? before)
    {
        if (Before is null || before?.Ends > Before.Ends) Before = before;
        (Lane, Meter) = (Batch.Load.TakeLane(), User.MeterAt(Batch.Load.Now));
        User.Send(this);
    }

    private protected abstract void CountUnsent(string error, Instant now);

    /// <summary>Its checks and its sample, after an error without a response.</summary>
    private protected abstract void OnUnanswered(string error, Instant at);

    /// <param name="error">Null for a success.</param>
    private protected void Count(
        string? error, Duration? latency, long bytes, Instant at, string? softError = null)
    {
        Log(error, softError, latency, at);
        if (error is not null) Meter.Fail(Row, error, latency, bytes, at);
        else Meter.Respond(Row, latency ?? Duration.Zero, bytes, at);
        (Length, Bytes) = (Length + (latency ?? Duration.Zero), Bytes + bytes);
        HasLatency |= latency is not null;
        HasFailed |= error is not null;
    }

    private protected void End(Instant at)
    {
        (Ends, EndedAt) = ((Before?.Ends ?? Duration.Zero) + Length, at);
        Batch.Load.FreeLane(Lane);
        Batch.OnEnded(this, at);
    }

    private protected bool IsWatched(string? error) =>
        Meter.Watch?.Wants(Step, error, Trace is not null) == true;

    private protected void Show(SeenRequest seen, Instant at, bool wasWritten = true)
    {
        Meter.Watch?.Count(seen, Trace is not null);
        Batch.Load.Show(this, seen, at, wasWritten);
    }

    private void Log(string? error, string? softError, Duration? latency, Instant at)
    {
        if (Batch.Load.Log is null) return;

        var request = new LoggedRequest(Step, _status, latency, error)
        {
            Role = Batch.Page is null ? StepRole.Load : StepRole.Assets,
            SoftError = softError,
            Trace = Trace,
        };
        User.Watch.Log(Meter, request, at);
    }

    private void EndUnanswered(string error, Duration? latency, RequestTiming timing, Instant at)
    {
        Batch.Load.OnInput(at);
        Count(error, latency, timing.BodyBytes, at);
        OnUnanswered(error, at);
        End(at);
    }
}
