using Hyperscale.Det.Jobs.JobFile.Json;
using Hyperscale.Det.Kernel.Declarations;

namespace Hyperscale.Det.Jobs.JobFile;

/// <summary>A job as its status shows it: a job file whose secrets have no values.</summary>
public static class ShownJob
{
    public static byte[] Of(JobSpec spec) => BlockWriter.ToJson(JobSecrets.Erased(spec));

    /// <summary>As much as can be read of it, although parts are masked or of a newer release.</summary>
    public static JobSpec? Read(ReadOnlyMemory<byte> json) =>
        JobSpecReader.Read(json, null, new JobFileFindings([], []) { IsStored = true });
}
