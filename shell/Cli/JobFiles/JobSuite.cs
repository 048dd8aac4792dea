using Hyperscale.Det.Shell.Cli.Terminal;

namespace Hyperscale.Det.Shell.Cli.JobFiles;

/// <summary>Opens the jobs that one command names.</summary>
internal static class JobSuite
{
    /// <summary>Each once, without the parts that the others include. So <c>*.yaml</c> names the jobs of a
    /// folder.</summary>
    /// <exception cref="CliException">A file cannot be read, or no job has a variable.</exception>
    public static List<LocalJob> Open(IEnumerable<string> arguments, JobChanges changes)
    {
        var files = arguments.SelectMany(Expand).DistinctBy(Path.GetFullPath).ToList();
        changes = changes with { IsForSeveral = files.Count > 1 };
        var jobs = files.ConvertAll(file => LocalJob.Load(file, changes));
        // Two jobs can need the same secret, so none is hidden before all have it.
        foreach (var job in jobs) job.HideSecrets();

        var included = jobs.SelectMany(job => job.Included).ToHashSet();
        if (jobs.Exists(job => !job.IsPart))
            jobs.RemoveAll(job => job.IsPart && included.Contains(Path.GetFullPath(job.Name)));

        var unknown = changes.Variables.Select(variable => variable.Name)
            .FirstOrDefault(name => changes.IsForSeveral && jobs.TrueForAll(job => job.Lacks(name)));
        return unknown is null
            ? jobs
            : throw new CliException(ExitCode.Usage, $"--var: none of the jobs has a variable '{unknown}'");
    }

    /// <summary>The code that tells of the most serious trouble.</summary>
    public static ExitCode FindWorst(IEnumerable<ExitCode> codes)
    {
        ExitCode[] worstFirst =
        [
            ExitCode.InternalError, ExitCode.Usage, ExitCode.Unreachable, ExitCode.JobFailed,
            ExitCode.ThresholdCrossed, ExitCode.JobCancelled, ExitCode.Inconclusive,
        ];
        return worstFirst.FirstOrDefault(codes.Contains, ExitCode.Ok);
    }

    // The shells of Windows leave that to the program.
    private static IEnumerable<string> Expand(string argument)
    {
        var (folder, pattern) = (Path.GetDirectoryName(argument) ?? "", Path.GetFileName(argument));
        var searched = folder == "" ? "." : folder;
        if (!pattern.Contains('*', StringComparison.Ordinal) || !Directory.Exists(searched))
            return [argument];

        return Directory.GetFiles(searched, pattern)
            .Select(file => Path.Combine(folder, Path.GetFileName(file)))
            .Order(StringComparer.Ordinal).DefaultIfEmpty(argument);
    }
}
