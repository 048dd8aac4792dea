using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Settings;

namespace Hyperscale.Det.Nodes.Ledgers.Gate;

/// <summary>Settings of the archive: the files that hold ended jobs.</summary>
/// <param name="BytesMax">Most bytes of the archive files of a gate.</param>
/// <param name="JobsInMemory">How many of the newest ended jobs stay in memory.</param>
/// <param name="JobsPerFile">How many small jobs fill a file.</param>
[Settings]
public sealed partial record ArchiveConfig(
    [Setting("ENDED_JOBS_RETENTION",
        "how long a job and its result are kept after its end; needs a unit, as in `30d`; 0s sets no "
        + "limit", Min = "0s", Max = "3650d")]
    Duration Retention,
    long BytesMax,
    int JobsInMemory,
    int JobsPerFile)
{
    /// <summary>All settings start with this.</summary>
    public const string Prefix = "ENDED_JOBS_";

    /// <summary>16 MiB of the newest ended jobs stay in memory.</summary>
    public const long BytesInMemory = 16 * Megabyte;

    /// <summary>256 KiB fill a file, so one step can make it or check it.</summary>
    public const long BytesPerFile = 256 * 1024;

    private const long Megabyte = 1024 * 1024;

    public static readonly ArchiveConfig Default = new(
        Retention: Duration.Zero, BytesMax: 4096 * Megabyte, JobsInMemory: 2048, JobsPerFile: 64);

    [Setting("ENDED_JOBS_MAX_MB",
        "how many MiB of ended jobs a gate keeps in files; the oldest go first", Min = 256, Max = 64 * 1024)]
    private int MegabytesMax { get => (int)(BytesMax / Megabyte); init => BytesMax = value * Megabyte; }

    public static ArchiveConfig Read(IEnumerable<GivenSetting> settings, ICollection<string> faults)
    {
        const string name = "ENDED_JOBS_RETENTION";
        List<GivenSetting> given = [.. settings];
        var config = new SettingsReader(Prefix, given, faults).Read(Default, Declared);

        // Elsewhere a plain number means seconds. Here, a user who means days would lose all results.
        var text = given.FindLast(setting => setting.Name == name).Value;
        if (config.Retention == Default.Retention || char.IsAsciiLetter(text[^1])) return config;
        faults.Add($"{name}: is '{text}'; use a number with a unit, such as 30d or 12h");
        return config with { Retention = Default.Retention };
    }
}
