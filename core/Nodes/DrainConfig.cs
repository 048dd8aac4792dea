using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Settings;

namespace Hyperscale.Det.Nodes;

/// <summary>Settings of draining nodes.</summary>
[Settings]
public sealed partial record DrainConfig(
    [Setting("DRAIN_TIMEOUT_SECONDS",
        "how long the node waits for its work before it stops", Min = "0s", Max = "1d")]
    Duration Timeout)
{
    /// <summary>Less than service managers wait before they kill a process.</summary>
    public static readonly DrainConfig Default = new(Duration.FromSeconds(5));

    /// <summary>All settings start with this.</summary>
    public const string Prefix = "DRAIN_";

    public static DrainConfig Read(IEnumerable<GivenSetting> given, ICollection<string> faults) =>
        new SettingsReader(Prefix, given, faults).Read(Default, Declared);
}
