using System.Globalization;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Sim.Load.Jobs;
using Hyperscale.Det.Sim.Load.Log;

namespace Hyperscale.Det.Sim.Load.Interpreter;

/// <summary>The requests of one user, and how far the interpreter has explained them.</summary>
internal sealed class UserLog(WorkflowScript workflow, Timing timing, List<LoggedRequest> requests)
{
    private int _next;

    public WorkflowScript Workflow => workflow;

    public Timing Timing => timing;

    /// <summary>The request that was explained last, or else the first.</summary>
    public LoggedRequest Last => requests[Math.Max(0, _next - 1)];

    public LoggedRequest? Next => requests.ElementAtOrDefault(_next);

    public bool IsInSetup { get; set; }

    public long Run { get; set; }

    /// <summary>When the user can go on.</summary>
    public Window Ready { get; set; } = new(timing.Life.Began, Instant.Never);

    /// <summary>The next requests, as far as they belong to this setup or run.</summary>
    public IEnumerable<LoggedRequest> Ahead => requests.Skip(_next).TakeWhile(request =>
        IsSetup(request) ? IsInSetup : !IsInSetup && RunOf(request) == Run);

    public string? NextStep => Ahead.FirstOrDefault() is { } request ? StepOf(request) : null;

    public static string StepOf(LoggedRequest request) =>
        request.Request.Header(LoadJob.StepHeader)?.Split('/').ElementAtOrDefault(1) ?? "";

    public static long RunOf(LoggedRequest request) =>
        long.TryParse(request.Request.Header(JobHeaders.Run), CultureInfo.InvariantCulture, out var run)
            ? run
            : 1;

    public bool IsSetup(LoggedRequest request) => workflow.SetupNames.Contains(StepOf(request));

    public LoggedRequest Take() => requests[_next++];

    /// <summary>When the user has begun the request.</summary>
    public Window Begin(LoggedRequest request) =>
        new(Instant.Sooner(request.Sent, Instant.Later(Ready.From, request.Began)), request.Sent);
}
