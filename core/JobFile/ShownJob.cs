using Hyperscale.Det.JobFile.Json;
using Hyperscale.Det.Jobs;

namespace Hyperscale.Det.JobFile;

/// <summary>A job as its status shows it: a job file whose secrets have no values.</summary>
public static class ShownJob
{
    public static byte[] Of(JobSpec spec) => JobSpecWriter.Canonical(JobSecrets.Erased(spec));

    /// <summary>Null if this release cannot read it.</summary>
    public static JobSpec? Read(ReadOnlyMemory<byte> json) =>
        JobSpecReader.Read(json, null, new JobFileFindings([], []) { IsStored = true }, null);
}
