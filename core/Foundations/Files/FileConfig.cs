using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Foundations.Files;

/// <summary>Settings of the files that a node keeps for jobs.</summary>
/// <param name="StoreBytesMax">Most bytes of all files together.</param>
public sealed record FileConfig(long StoreBytesMax)
{
    /// <summary>1 GiB.</summary>
    public static readonly FileConfig Default = new(1024L * 1024 * 1024);

    /// <summary>How long a file without an open job is surely kept after its last use: the time from an
    /// upload to the submission.</summary>
    public static readonly Duration UnusedTerm = Duration.FromMinutes(1);

    /// <summary>After this time without a piece, another node is asked.</summary>
    public static readonly Duration SilenceMax = Duration.FromSeconds(1);

    /// <summary>After this time without a piece, the file is given up.</summary>
    public static readonly Duration GiveUpAfter = Duration.FromSeconds(30);

    /// <summary>All settings start with this.</summary>
    public const string Prefix = "FILES_";

    private const int Megabyte = 1024 * 1024;

    /// <summary>Reads the settings that start with <see cref="Prefix"/>. Missing ones get their defaults;
    /// faults are added to <paramref name="faults"/>.</summary>
    public static FileConfig Read(IEnumerable<GivenSetting> settings, ICollection<string> faults)
    {
        var reader = new SettingsReader(Prefix, settings, faults);
        var megabytes = reader.Whole(
            "FILES_STORE_MAX_MB", (int)(Default.StoreBytesMax / Megabyte), FileLimits.JobBytesMax / Megabyte,
            1024 * 1024);
        reader.Done();
        return new FileConfig((long)megabytes * Megabyte);
    }
}
