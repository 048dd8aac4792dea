using Hyperscale.Det.Scenarios;
using Hyperscale.Det.Shell.Generator.Http;
using Hyperscale.Det.Shell.Generator.Loop;
using Hyperscale.Det.Shell.Generator.Meters;
using Hyperscale.Det.Shell.Generator.Plans;
using Hyperscale.Det.Shell.Generator.Sockets;

namespace Hyperscale.Det.Tests.Shell.Generator.Http2;

/// <summary>Sends one request again and again, and notes how much its thread allocates.</summary>
internal sealed class Repeater(LoadLoop loop, HttpTarget target, int streams, List<long> allocated)
    : LoadUser(loop, 0)
{
    public const int Requests = 100;

    private LoadConnection? _connection;

    public override bool IsOpen => true;

    /// <summary>How many of the requests have allocated memory.</summary>
    public static async Task<int> CountAllocatingAsync(string url, int streams)
    {
        var order = Loads.Order(url, 1, vus: 1) with { TimeoutNanoseconds = 20_000_000_000 };
        Assert.True(HttpTarget.TryCreate(order, out var target, out _));
        var tls = new TlsSettings(new TlsSpec(null, null, null, IsUnchecked: true), name => name);
        using var origins = new Origins(new SystemHost(), tls, () => { });
        var recorder = new LoadRecorder(origins.Host, 1, []);
        recorder.Begin(origins.Host.Nanoseconds);
        var allocated = new List<long>(Requests);
        using var loop = new LoadLoop(
            origins, recorder[0], recorder.Ignored,
            (own, _) => new Repeater(own, target, streams, allocated));
        await Task.Run(() =>
        {
            loop.Begin(new OncePlan(loop), null, _ => { });
            while (loop.Prepare() is { } until) loop.Wait(until);
        });
        Assert.Equal(Requests, allocated.Count);
        return allocated.Zip(allocated.Skip(1)).Count(pair => pair.First != pair.Second);
    }

    public override void Begin(long now, LoadMeter meter)
    {
        _connection ??= Loop.AddConnection(target.Origin, this, new Http2Options(streams, false))!;
        _connection.Send(target.Request, now, now);
    }

    public override void OnAnswer(int status, long bytes, long latency, long now)
    {
        allocated.Add(GC.GetAllocatedBytesForCurrentThread());
        if (allocated.Count < Requests) Begin(now, Loop.Meter);
        else Loop.Plan.Free(this);
    }

    public override void OnFailed(string error, long now) => Assert.Fail(error);

    public override void OnTimedOut(long waited, long now) => Assert.Fail("timeout");

    public override void OnRefused(string limit) => Assert.Fail(limit);

    public override void OnStopped(bool wasSent) => Assert.Fail("stopped");
}
