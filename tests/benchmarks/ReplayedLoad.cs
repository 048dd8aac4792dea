using Hyperscale.Det.Decisions.ResourceGuards;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Results;
using Hyperscale.Det.Shell.Io.Ports;

namespace Hyperscale.Det.Benchmarks;

/// <summary>Stands in for the load process of a worker with one core. It sends no requests, but reports the
/// given numbers as often as a real one.</summary>
internal sealed class ReplayedLoad(AttemptStats stats, Action<NodeInput> deliver) : IWorkloadRunner
{
    private const int ReportMilliseconds = 500;

    private Task _run = Task.CompletedTask;
    private volatile bool _isStopped;

    public string Enforcer => "proc";

    public void Start(AttemptKey attempt, WorkflowSpec workflow, long? memoryLimit = null) =>
        _run = RunAsync(attempt, workflow.Duration);

    public void Stop(AttemptKey attempt, WorkloadSignal signal) => _isStopped = true;

    public void RenewLease(long until)
    {
    }

    public void Throttle(AttemptKey attempt, ThrottleOrder? order)
    {
    }

    public void HoldRamp(AttemptKey attempt, bool isHeld)
    {
    }

    public IReadOnlyList<WorkloadReading> Sample(Func<Instant> now) => [];

    public async ValueTask DisposeAsync()
    {
        _isStopped = true;
        await _run;
    }

    private async Task RunAsync(AttemptKey attempt, Duration length)
    {
        _isStopped = false;
        var end = Environment.TickCount64 + length.Milliseconds;
        while (!_isStopped && Environment.TickCount64 < end)
        {
            deliver(new NodeInput.WorkloadReported(attempt, stats));
            await Task.Delay(ReportMilliseconds);
        }

        deliver(new NodeInput.WorkloadExited(attempt, ExitCode: 0, stats, Output: default, Fault: null));
    }
}
