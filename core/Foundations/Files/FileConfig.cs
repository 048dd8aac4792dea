using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Settings;

namespace Hyperscale.Det.Foundations.Files;

/// <summary>Settings of the files that a node keeps for jobs.</summary>
/// <param name="StoreBytesMax">Most bytes of all files together.</param>
[Settings]
public sealed partial record FileConfig(long StoreBytesMax)
{
    /// <summary>1 GiB.</summary>
    public static readonly FileConfig Default = new(1024L * 1024 * 1024);

    /// <summary>How long a file is kept after an upload: the time until the submission.</summary>
    public static readonly Duration UploadTerm = Duration.FromMinutes(1);

    /// <summary>How long a file is kept after a use, and at most after the end of its last job. It may be a
    /// private key.</summary>
    public static readonly Duration UsedTerm = Duration.FromSeconds(20);

    /// <summary>After this time without a piece, another node is asked.</summary>
    public static readonly Duration SilenceMax = Duration.FromSeconds(1);

    /// <summary>After this time without a piece, the file is given up.</summary>
    public static readonly Duration GiveUpAfter = Duration.FromSeconds(30);

    /// <summary>All settings start with this.</summary>
    public const string Prefix = "FILES_";

    private const int Megabyte = 1024 * 1024;

    [Setting("FILES_STORE_MAX_MB",
        "how many MiB of files a node keeps", Min = FileLimits.JobBytesMax / Megabyte, Max = 1024 * 1024)]
    private int StoreMegabytesMax
    {
        get => (int)(StoreBytesMax / Megabyte);
        init => StoreBytesMax = (long)value * Megabyte;
    }

    public static FileConfig Read(IEnumerable<GivenSetting> given, ICollection<string> faults) =>
        new SettingsReader(Prefix, given, faults).Read(Default, Declared);
}
