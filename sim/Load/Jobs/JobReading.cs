using System.Runtime.CompilerServices;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Jobs.JobFile;
using Hyperscale.Det.Shell.Load.Generator.Queries;
using Hyperscale.Det.Sim.Load.Log;

namespace Hyperscale.Det.Sim.Load.Jobs;

/// <summary>Reads a generated job file as the product does.</summary>
internal static class JobReading
{
    // A plan is asked for its jobs again and again.
    private static readonly ConditionalWeakTable<LoadJob, Tuple<string, JobSpec>> Known = [];

    /// <exception cref="InvalidDataException">The product refuses the job.</exception>
    public static JobSpec Read(LoadJob job, string target)
    {
        if (Known.TryGetValue(job, out var known) && known.Item1 == target) return known.Item2;
        var faults = new List<JobFault>();
        var spec = TryRead(job, $"http://{target}", faults, new ResponseQueries())
            ?? throw new InvalidDataException($"the job is refused: {faults[0].Path}: {faults[0].Message}");
        Known.AddOrUpdate(job, Tuple.Create(target, spec));
        return spec;
    }

    /// <summary>Whether the product accepts the job. It does not look at paths and selectors.</summary>
    public static bool IsValid(LoadJob job) => TryRead(job, JobWriter.Target, [], queries: null) is not null;

    /// <summary>Null if the product accepts the job.</summary>
    public static string? FaultOf(LoadJob job, string target)
    {
        try
        {
            Read(job, target);
            return null;
        }
        catch (InvalidDataException e)
        {
            return e.Message;
        }
    }

    // The dice can send all load of a job to other hosts, and the product would refuse a target for it.
    private static JobSpec? TryRead(LoadJob job, string url, List<JobFault> faults, ResponseQueries? queries)
    {
        var text = job.Text.Replace("${TARGET}", url, StringComparison.Ordinal);
        return JobSpecReader.Read(JobWriter.AsSent(text, job.Files), null, faults, [], [], null, queries);
    }
}
