using Hyperscale.Det.Kernel;
using Hyperscale.Det.Loads.Meters;
using Hyperscale.Det.Results;
using Hyperscale.Det.Scenarios;
using Hyperscale.Det.Shell.Generator.Http;
using Hyperscale.Det.Shell.Generator.Loop;
using Hyperscale.Det.Shell.Generator.Meters;

namespace Hyperscale.Det.Shell.Generator;

/// <summary>Sends the same request each time.</summary>
internal sealed class FixedUser : LoadUser
{
    private readonly HttpTarget _target;
    private readonly OutgoingRequest _request;
    private readonly LoadConnection _connection;
    private LoadMeter _meter;

    public FixedUser(LoadLoop loop, int number, HttpTarget target)
        : base(loop, number)
    {
        (_target, _meter) = (target, loop.Meter);
        _request = _meter.Watch is null ? target.Request : target.Request with
        {
            Capture = new AnswerCapture
            {
                WantsStart = true,
                IsWanted = status => _meter.WatchFor(0, ErrorOf(status)) is not null,
            },
        };
        // One host is never too many.
        _connection = loop.AddConnection(target.Origin, this)!;
    }

    public override bool IsOpen => _connection.IsOpen;

    protected override (LoadMeter Meter, int Step) Counted => (_meter, 0);

    public override void Begin(long now, LoadMeter meter)
    {
        _meter = meter;
        _connection.Send(_request, now, now);
    }

    public override void OnAnswer(int status, long bytes, long latency, long now)
    {
        var error = ErrorOf(status);
        if (error is null) _meter.Answer(0, latency, bytes, now);
        else _meter.Fail(0, error, latency, bytes, now);
        if (_meter.WatchFor(0, error) is { } watch)
        {
            var seen = Seen(error) with
            {
                Latency = new Duration(latency),
                Rules = error is null ? [] : [RuleOutcome.OfWrongStatus(_target.Expect, status)],
            };
            _meter.Show(watch.WithAnswer(seen, status, bytes, _request.Capture!), now);
        }

        if (error is null) Loop.Plan.Free(this);
        else Loop.Plan.Delay(this, 0);
    }

    public override void OnFailed(string error, long now)
    {
        _meter.Break(0, error, Timing, now);
        EndUnanswered(error, now);
    }

    public override void OnTimedOut(long waited, long now)
    {
        _meter.TimeOut(0, waited, Timing.BodyBytes, now);
        EndUnanswered(RequestErrors.TimedOut, now);
    }

    public override void OnRefused(string limit) => Loop.Plan.Refuse(this, limit);

    public override void OnStopped(bool wasSent)
    {
        if (wasSent) _meter.Unanswered(0, Timing.BodyBytes);
        else _meter.Drop(1);
        Loop.Plan.Free(this);
    }

    private string? ErrorOf(int status) => _target.IsExpected(status) ? null : HttpTarget.StatusError(status);

    private void EndUnanswered(string error, long now)
    {
        if (_meter.WatchFor(0, error) is not null) _meter.Show(Seen(error), now);
        Loop.Plan.Delay(this, 0);
    }

    private SeenRequest Seen(string? error) => RequestWatch.WithRequest(
        new SeenRequest(0, error) { Phases = Timing.Phases() }, _target.Origin, _request.Bytes.Span);
}
