using System.Reflection;
using System.Runtime.CompilerServices;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Tests.Architecture;

/// <summary>Finds fields that a hand-written <c>AddTo</c> does not read.</summary>
/// <remarks>A field may be left out if it is a config, or if it is marked <see
/// cref="NotInFingerprintAttribute"/>. The generator checks the types that it writes for.</remarks>
internal static class FingerprintGaps
{
    private const BindingFlags Declared =
        BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly
        | BindingFlags.Static | BindingFlags.Instance;

    public static IReadOnlyList<string> In(Assembly assembly) =>
    [
        .. from type in assembly.GetTypes()
           where !type.IsDefined(typeof(FingerprintedAttribute))
           let starts = type.GetMethods(Declared).Where(IsAddTo).ToList()
           where starts.Count > 0
           let read = FieldsReadBy(starts, type)
           from part in PartsOf(type)
           from field in part.GetFields(Declared)
           where !field.IsStatic && !read.Contains(field.MetadataToken)
           where !IsMarked(field) && !field.FieldType.Name.EndsWith("Config", StringComparison.Ordinal)
           select $"{part.FullName}.{NameOf(field)}",
    ];

    /// <summary>The type, and the types inside it that its fields hold. Those with an AddTo of their own are
    /// checked by themselves.</summary>
    private static List<Type> PartsOf(Type type)
    {
        var parts = new List<Type> { type };
        for (var i = 0; i < parts.Count; i++)
        {
            parts.AddRange(parts[i].GetFields(Declared)
                .Where(field => !field.IsStatic && !IsMarked(field))
                .SelectMany(field => FolderArrows.Parts(field.FieldType))
                .Where(held => held.IsNested && !held.IsEnum && IsWithin(held, type))
                .Where(held => !held.GetMethods(Declared).Any(IsAddTo))
                .Except(parts).ToList());
        }

        return parts;
    }

    private static bool IsAddTo(MethodInfo method) =>
        method.Name == "AddTo"
        && method.GetParameters() is [var first, ..]
        && first.ParameterType == typeof(Fingerprint).MakeByRefType();

    private static bool IsMarked(FieldInfo field) =>
        field.IsDefined(typeof(NotInFingerprintAttribute))
        || field.FieldType.IsDefined(typeof(NotInFingerprintAttribute));

    /// <summary>Fields that these methods read, directly or through other methods and lambdas of the
    /// type.</summary>
    private static HashSet<int> FieldsReadBy(IEnumerable<MethodBase> starts, Type type)
    {
        var read = new HashSet<int>();
        var seen = new HashSet<int>();
        var left = new Stack<MethodBase>(starts);
        while (left.TryPop(out var method))
        {
            if (!seen.Add(method.MetadataToken)) continue;
            if (method.GetCustomAttribute<StateMachineAttribute>() is { } iterator)
                left.Push(iterator.StateMachineType.GetMethod("MoveNext", Declared)!);
            foreach (var (_, member) in MethodBodies.MentionsIn(method))
            {
                if (member.Module != type.Module) continue;
                if (member is FieldInfo) read.Add(member.MetadataToken);
                if (member is MethodBase used && IsWithin(used.DeclaringType, type)) left.Push(used);
            }
        }

        return read;
    }

    private static bool IsWithin(Type? inner, Type outer) =>
        inner is not null
        && (inner.MetadataToken == outer.MetadataToken || IsWithin(inner.DeclaringType, outer));

    // The compiler names the field of a property <Name>k__BackingField, that of a parameter <name>P.
    private static string NameOf(FieldInfo field) =>
        field.Name.Split('<', '>') is [_, var name, _] ? name : field.Name;
}
