using Hyperscale.Det.Jobs.Targets;

namespace Hyperscale.Det.Jobs.JobFile.Json;

/// <summary>A URL that a job sends load to, and the JSON path at which the job names it.</summary>
public sealed record JobUrlUse(string Url, string Path)
{
    /// <summary>A fault for each URL whose host is not allowed.</summary>
    public static IEnumerable<JobFault> Forbidden(IEnumerable<JobUrlUse> uses, AllowedTargets allowed) =>
        from use in uses
        let target = UrlSyntax.HostOf(use.Url)
        where !allowed.HasHost(target.Host, target.Port)
        select new JobFault(
            use.Path,
            $"sends load to {FoundText.Quoted(target.Host)}, port {target.Port}, which this cluster does not "
            + $"allow; allowed are {string.Join(", ", allowed.Written)}");
}
