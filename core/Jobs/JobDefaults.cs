using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Jobs;

/// <summary>Defaults of the job file.</summary>
/// <remarks>If only one timeout is given, the other one adapts: by default, a request never takes longer than
/// its workflow's timeout allows. Without <c>expect</c>, every status from 200 to 399 is a success. The
/// defaults of retry budgets and best effort are settings of the gates.</remarks>
public static class JobDefaults
{
    public const int Datacenters = 1;

    /// <summary>Cores that a workflow uses on its worker.</summary>
    public const int Cores = 1;

    public const string Method = "GET";

    /// <summary>For random values other than UUIDs, so that the same job sends the same.</summary>
    public const long Seed = 1;

    /// <summary>Which share of a workflow's load may be missing: 5%.</summary>
    public const int MaxMissingLoadMillionths = 50_000;

    /// <summary>How long a workflow may take beyond its duration.</summary>
    public static readonly Duration WorkflowTimeout = Duration.FromSeconds(30);

    /// <summary>Time limit of one request.</summary>
    public static readonly Duration RequestTimeout = Duration.FromSeconds(10);

    /// <summary>The timeouts of a workflow and its requests, with defaults for missing ones.</summary>
    public static (Duration Workflow, Duration Request) Timeouts(Duration? workflow, Duration? request)
    {
        var ofRequest = request ?? Duration.Shorter(RequestTimeout, workflow ?? WorkflowTimeout);
        return (workflow ?? Duration.Longer(WorkflowTimeout, ofRequest), ofRequest);
    }
}
