using System.Text;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Jobs.JobFile;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Results;
using Hyperscale.Det.Shell.Workloads;
using Hyperscale.Det.Shell.Workloads.Resources;

namespace Hyperscale.Det.Benchmarks;

/// <summary>Runs the load process of a program as a worker does.</summary>
internal sealed class OwnGenerator(string program)
{
    /// <summary>Whether it works as on Windows and macOS.</summary>
    public bool IsPortable { get; init; }

    public static WorkflowSpec Users(string url, int vus, int seconds) => Workflow(url, vus, null, seconds);

    public static WorkflowSpec Rate(string url, int rate, int seconds) =>
        Workflow(url, null, RequestRate.PerSecond(rate), seconds);

    /// <param name="scenario">In the words of the job file; URL stands for the workflow's.</param>
    public static WorkflowSpec WithSteps(WorkflowSpec workflow, string scenario)
    {
        var text = scenario.Replace("URL", workflow.Http!.Url, StringComparison.Ordinal);
        return workflow with
        {
            Scenario = ScenarioText.Read(Encoding.UTF8.GetBytes(text), out var fault)
                ?? throw new InvalidOperationException(fault),
        };
    }

    public LoadFigures Run(Launcher launcher, WorkflowSpec workflow)
    {
        var exited = new TaskCompletionSource<NodeInput.WorkloadExited>();
        // A portable process reports on its standard output, and this worker reads descriptor 3.
        var command = IsPortable
            ? launcher.Command("sh", "-c", "HYPERSCALE_PLATFORM=portable exec \"$0\" \"$@\" >&3", program)
            : launcher.Command(program);
        // The other enforcers would move the process out of the launcher's cgroup.
        var runner = new ProcessWorkloadRunner(
            told =>
            {
                if (told is NodeInput.WorkloadExited end) exited.SetResult(end);
            },
            new WorkloadProgram(command[0]) { Arguments = command[1..] },
            new ProcEnforcer());
        runner.Start(new AttemptKey(new SlotKey(new JobId(1, 1), 0, 1), 0, 1), workflow);
        exited.Task.Wait();
        runner.DisposeAsync().AsTask().Wait();
        if (exited.Task.Result.Fault is { } fault) throw new InvalidOperationException(fault);
        return FiguresOf(exited.Task.Result.Stats, workflow.Duration);
    }

    private static LoadFigures FiguresOf(AttemptStats stats, Duration planned)
    {
        if (stats.Errors > 0) Console.Error.WriteLine(string.Join('\n', stats.ErrorKinds));
        // The last answers come after the end. They count, so their time counts too.
        var seconds = Math.Max(stats.Ran.Nanoseconds, planned.Nanoseconds) / 1e9;
        return new LoadFigures(stats.Requests, stats.Requests / seconds)
        {
            P50Ms = Ms(stats, 500_000),
            P99Ms = Ms(stats, 990_000),
            Errors = stats.Errors,
            Dropped = stats.Dropped,
            LateShare = (double)stats.Lag.CountAbove(Duration.FromMilliseconds(1)) / stats.Lag.Count,
        };
    }

    private static double Ms(AttemptStats stats, int perMillion) =>
        stats.Timed == 0 ? double.NaN : stats.Latency.Quantile(perMillion).Nanoseconds / 1e6;

    private static WorkflowSpec Workflow(string url, int? vus, RequestRate? rate, int seconds)
    {
        var length = Duration.FromSeconds(seconds);
        return new("load", WorkflowKind.Http, 1, length, length, vus, rate, [], null, null, null)
        {
            Http = new HttpSpec("GET", url, [], null, [], Duration.FromSeconds(10)),
        };
    }
}
