using System.Reflection;
using System.Runtime.CompilerServices;

namespace Hyperscale.Det.Sim.Cluster.Versions;

/// <summary>Finds types of one build in another.</summary>
internal static class LikeNamed
{
    private static readonly ConditionalWeakTable<Assembly, ILookup<string, Type>> TypesByName = [];

    /// <summary>The type with the same name. It may lie in another namespace, because files move between
    /// releases.</summary>
    /// <exception cref="TypeLoadException">There is none, or there are several.</exception>
    public static Type Like(this Assembly build, Type type)
    {
        if (type.IsArray) return build.Like(type.GetElementType()!).MakeArrayType();
        if (type.IsConstructedGenericType)
        {
            return build.Like(type.GetGenericTypeDefinition())
                .MakeGenericType([.. type.GetGenericArguments().Select(build.Like)]);
        }

        if (type.Assembly.GetName().Name != CoreCompiler.AssemblyName) return type;
        if (build.GetType(type.FullName!) is { } unmoved) return unmoved;
        var name = NameOf(type);
        var found = TypesByName.GetValue(build, other => other.GetTypes().ToLookup(NameOf))[name].ToList();
        return found is [var moved]
            ? moved
            : throw new TypeLoadException($"the other build has {found.Count} types named {name}");
    }

    private static string NameOf(Type type) =>
        type.DeclaringType is { } outer ? $"{NameOf(outer)}+{type.Name}" : type.Name;
}
