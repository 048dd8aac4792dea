using Hyperscale.Det.Jobs;
using Hyperscale.Det.Nodes.Ledgers.Gate;

namespace Hyperscale.Det.Nodes.Gate.Submissions;

/// <summary>Checks a submitted job against the cluster's configuration.</summary>
public static class SubmissionCheck
{
    /// <summary>Most bytes of a job in its log entry: 4 MiB.</summary>
    public const int JobBytesMax = 4 * 1024 * 1024;

    /// <summary>Every fault, with its JSON path; none when the cluster can take the job.</summary>
    public static IReadOnlyList<JobFault> Faults(JobSpec spec, Topology topology)
    {
        var known = topology.Datacenters.Select(datacenter => datacenter.Name).ToList();
        var choice = spec.Datacenters;
        var faults = new List<JobFault>();
        AddUnknown("only", choice.Only, known, faults);
        AddUnknown("preferred", choice.Preferred, known, faults);
        foreach (var name in choice.Named.Where(name => !known.Contains(name)))
            faults.Add(Unknown($"shares.{name}", name, known));
        var eligible = known.Where(choice.Allows).ToList();
        // If all are unknown, that is the fault, and not their number.
        if (choice.Count < 1 || (choice.Count > eligible.Count && eligible.Count > 0))
            faults.Add(new JobFault(
                "$.datacenters.count",
                $"is {choice.Count}; use at most {eligible.Count} ({string.Join(", ", eligible)})"));
        if (spec.RetryBudget < 0) faults.Add(new JobFault("$.retryBudget", Negative(spec.RetryBudget)));
        if (spec.RetryBudgetPerWorkflow < 0)
            faults.Add(new JobFault("$.retryBudgetPerWorkflow", Negative(spec.RetryBudgetPerWorkflow)));
        if (spec.Workflows.Count == 0) faults.Add(new JobFault("$.workflows", "is empty; add a workflow"));
        return [.. faults.Select(fault => fault with { Message = JobLimits.Clip(fault.Message) })
            .Take(JobLimits.FaultsMax)];
    }

    /// <summary>Encodes the entry that creates the job. Null, with the fault, if it does not fit a log
    /// entry.</summary>
    public static byte[]? Encode(JobCommand.JobCreated created, out IReadOnlyList<JobFault> faults)
    {
        faults = [];
        var bytes = JobCommandCodec.Encode(created);
        if (bytes.Length > JobBytesMax)
            faults = [new JobFault("$", $"takes {bytes.Length} bytes; at most {JobBytesMax} are allowed")];
        else if (created.Spec.Datacenters.MovesOnLoss && created.Terms.RetryBudget == 0)
            faults = [new JobFault("$.retryBudget", "is 0 on this cluster; onLoss: move needs at least 1")];
        // An entry that cannot be read back would make the ledger unusable.
        else if (JobCommandCodec.Decode(bytes, out var unreadable) is null)
            faults = [new JobFault("$", JobLimits.Clip(unreadable))];
        return faults.Count == 0 ? bytes : null;
    }

    private static string Negative(int? retries) => $"is {retries}; use 0 or more";

    private static void AddUnknown(
        string name, IReadOnlyList<string> listed, IReadOnlyList<string> known, List<JobFault> faults)
    {
        for (var i = 0; i < listed.Count; i++)
            if (!known.Contains(listed[i])) faults.Add(Unknown($"{name}[{i}]", listed[i], known));
    }

    private static JobFault Unknown(string field, string name, IReadOnlyList<string> known) =>
        new($"$.datacenters.{field}", $"unknown datacenter '{name}'; use one of {string.Join(", ", known)}");
}
