using System.Globalization;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Jobs.Scenarios;
using Hyperscale.Det.Shell.Load.Generator;

namespace Hyperscale.Det.Shell.Cli.JobFiles;

/// <summary>Opens the certificates and keys of a job as its load will, so that a wrong one does not show only
/// on the workers.</summary>
internal static class TlsFileCheck
{
    /// <param name="local">The files on this machine; others are not checked.</param>
    public static void Read(
        JobSpec spec, IReadOnlyList<LocalFile> local, List<JobFault> faults, List<JobNote> notes)
    {
        var paths = local.ToDictionary(file => file.Description.Name, file => file.Path);
        var all = spec.Workflows.Append(spec.Before).Append(spec.After).Select(one => one?.Scenario?.Tls);
        foreach (var tls in all.OfType<TlsSpec>().Distinct())
        {
            var names = new[] { tls.Authority, tls.Certificate, tls.Key }.OfType<string>();
            if (!names.All(paths.ContainsKey)) continue;
            try
            {
                var validity = RequestRules.CheckTls(tls, name => paths[name]);
                if (validity is var (from, until) && WhyInvalid(from, until) is { } why)
                    notes.Add(new JobNote("$", $"tls.certificate: {tls.Certificate} {why}"));
            }
            catch (Exception e) when (e is InvalidDataException or IOException or UnauthorizedAccessException)
            {
                faults.Add(new JobFault("$", e.Message));
            }
        }
    }

    private static string? WhyInvalid(DateTimeOffset from, DateTimeOffset until) =>
        until < DateTimeOffset.UtcNow ? $"expired at {Shown(until)}; servers will refuse it"
        : from > DateTimeOffset.UtcNow ? $"is valid only from {Shown(from)}; servers refuse it before"
        : null;

    private static string Shown(DateTimeOffset time) => time.ToString("u", CultureInfo.InvariantCulture);
}
