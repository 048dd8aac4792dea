using System.Reflection;

namespace Hyperscale.Det.Tests.Architecture;

/// <summary>The names of types and their members that documents may use.</summary>
internal static class CodeNames
{
    private const BindingFlags Any =
        BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Static | BindingFlags.Instance;

    private static readonly ILookup<string, Type> Types =
        SourceTree.All.SelectMany(tree => tree.Assemblies)
            .SelectMany(assembly => assembly.GetTypes())
            .ToLookup(type => type.Name.Split('`')[0], StringComparer.Ordinal);

    private static readonly HashSet<string> Members =
        [.. Types.SelectMany(types => types).SelectMany(type => type.GetMembers(Any))
            .Select(one => one.Name)];

    /// <summary>Whether there is such a type, or such a member of a type: <c>Type.Member</c>.</summary>
    public static bool Exists(string name)
    {
        var parts = name.Split('.');
        return Types[parts[0]].Any(type => parts.Length == 1 || type.GetMember(parts[1], Any).Length > 0);
    }

    /// <summary>Whether any type has a member of that name.</summary>
    public static bool IsMember(string name) => Members.Contains(name);
}
