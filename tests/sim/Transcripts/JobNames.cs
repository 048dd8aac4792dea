using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;
using Hyperscale.Det.Sim.Cluster.Plans;

namespace Hyperscale.Det.Tests.Sim.Transcripts;

/// <summary>Names jobs, slots and attempts as a reader would.</summary>
internal sealed class JobNames(Plan plan)
{
    private readonly Dictionary<JobId, string> _names = [];
    private readonly HashSet<string> _large =
    [
        .. plan.Operations.OfType<PlannedOperation.Submit>()
            .Where(submit => submit.Job.Datacenters > 1).Select(submit => submit.Job.Name),
    ];

    public void Add(JobId job, string name) => _names[job] = name;

    public string Of(JobId job) => _names.GetValueOrDefault(job) ?? $"{job}";

    /// <summary>A slot has a number only if the job has more than one, and an epoch only after the
    /// first.</summary>
    public string Of(SlotKey slot)
    {
        var name = Of(slot.Job);
        if (_large.Contains(name)) name += $" slot {slot.Slot}";
        return slot.Epoch > 1 ? $"{name} epoch {slot.Epoch}" : name;
    }

    public string Of(AttemptKey attempt) =>
        $"{Of(attempt.Slot)} w{attempt.Workflow}{(attempt.Attempt > 1 ? $" attempt {attempt.Attempt}" : "")}";
}
