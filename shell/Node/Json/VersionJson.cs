using System.Reflection;
using Hyperscale.Det.Foundations.Durability;
using Hyperscale.Det.Protocol;

namespace Hyperscale.Det.Shell.Node.Json;

/// <summary>Which release this is, as <c>hyperscale --version --json</c> prints it.</summary>
/// <param name="Commit">Empty where the program was built from sources without their history.</param>
/// <param name="Protocol">Nodes work together if the number before the dot is the same.</param>
/// <param name="DataFormat">The newest data on a disk that this release reads; it writes the same.</param>
public sealed record VersionJson(string Version, string Commit, string Protocol, int DataFormat)
{
    /// <summary>The release that this program is of.</summary>
    public static VersionJson Own { get; } = Of(
        typeof(VersionJson).Assembly.GetCustomAttribute<AssemblyInformationalVersionAttribute>()!
            .InformationalVersion);

    /// <param name="release">Such as <c>1.2.0+</c> and the commit.</param>
    public static VersionJson Of(string release)
    {
        var parts = release.Split('+', 2);
        return new VersionJson(
            parts[0], parts.Length > 1 ? parts[1] : "", ProtocolVersion.Current.ToString(),
            IdentityFile.DataFormat);
    }
}
