using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Nodes.Ledgers.Gate;

/// <summary>Settings of the archive: the files that hold ended jobs.</summary>
/// <param name="Retention">How long a job is kept after its end; zero for no limit.</param>
/// <param name="BytesMax">Most bytes of the archive files of a gate.</param>
/// <param name="JobsInMemory">How many of the newest ended jobs stay in memory.</param>
/// <param name="JobsPerFile">How many small jobs fill a file.</param>
public sealed record ArchiveConfig(Duration Retention, long BytesMax, int JobsInMemory, int JobsPerFile)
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

    /// <summary>Reads the settings that start with <see cref="Prefix"/>. Missing ones get their defaults;
    /// faults are added to <paramref name="faults"/>.</summary>
    public static ArchiveConfig Read(IEnumerable<GivenSetting> settings, ICollection<string> faults)
    {
        List<GivenSetting> given = [.. settings];
        var reader = new SettingsReader(Prefix, given, faults);
        var config = Default with
        {
            Retention = ReadRetention(reader, given, faults),
            BytesMax = Megabyte
                * reader.Whole("ENDED_JOBS_MAX_MB", (int)(Default.BytesMax / Megabyte), 256, 64 * 1024),
        };
        reader.Done();
        return config;
    }

    // Elsewhere a plain number means seconds. Here, a user who means days would lose all results.
    private static Duration ReadRetention(
        SettingsReader reader, List<GivenSetting> given, ICollection<string> faults)
    {
        const string name = "ENDED_JOBS_RETENTION";
        var time = reader.Time(name, Default.Retention, Duration.Zero, Duration.FromMinutes(3650 * 24 * 60));
        var text = given.FindLast(setting => setting.Name == name).Value;
        if (time == Default.Retention || char.IsAsciiLetter(text[^1])) return time;
        faults.Add($"{name}: is '{text}'; use a number with a unit, such as 30d or 12h");
        return Default.Retention;
    }
}
