using System.Reflection;

namespace Hyperscale.Det.Sim.Versions;

/// <summary>Finds types of one build in another.</summary>
internal static class LikeNamed
{
    /// <summary>The type with the same name.</summary>
    /// <exception cref="TypeLoadException">There is none.</exception>
    public static Type Like(this Assembly build, Type type) =>
        build.GetType(type.FullName!, throwOnError: true)!;
}
