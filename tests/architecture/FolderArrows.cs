using System.Reflection;
using System.Text.RegularExpressions;

namespace Hyperscale.Det.Tests.Architecture;

/// <summary>One type's use of a type in another folder of the same tree.</summary>
internal sealed record Arrow(string FromFolder, string ToFolder, string FromType, string ToType)
{
    public override string ToString() => $"{FromFolder} -> {ToFolder} ({FromType} uses {ToType})";
}

/// <summary>Reads from compiled assemblies which of their folders use which.</summary>
/// <remarks>Signatures, base types, attributes and method bodies count. Constants are inlined by the
/// compiler; the using directives of the source, checked beside this, show those.</remarks>
internal static class FolderArrows
{
    /// <summary>Packages publish these namespaces, so they alone do not follow their folders.</summary>
    public static readonly IReadOnlyDictionary<string, string> Packages = new Dictionary<string, string>
    {
        ["Engine/Machines"] = "Hyperscale.Det.Sim.Machines",
        ["Testing"] = "Hyperscale.Det.Testing",
    };

    public const BindingFlags Declared =
        BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly
        | BindingFlags.Static | BindingFlags.Instance;

    public static IReadOnlyList<Arrow> Of(IReadOnlyList<Assembly> assemblies, string root) =>
    [
        .. (from type in assemblies.SelectMany(assembly => assembly.GetTypes())
            let user = FolderOf(type, root)
            where user is not null
            from used in TypesUsedBy(type).SelectMany(Parts)
            where assemblies.Contains(used.Assembly)
            let folder = FolderOf(used, root)
            where folder is not null && folder != user
            select new Arrow(user, folder, type.FullName!, used.FullName ?? used.Name)).Distinct(),
    ];

    public static IEnumerable<Arrow> OfUsings(string folder, string path, string text, string root) =>
        Regex.Matches(text, $@"^using {Regex.Escape(root)}\.([\w.]+);", RegexOptions.Multiline)
            .Select(match => match.Groups[1].Value)
            .Select(used => new Arrow(folder, used.Replace('.', '/'), path, $"{root}.{used}"));

    /// <summary>The namespace after the root, as a path; null outside of the root.</summary>
    public static string? FolderOf(Type type, string root) =>
        Packages.FirstOrDefault(one => one.Value == type.Namespace).Key is { } folder ? folder
        : type.Namespace?.StartsWith(root + ".", StringComparison.Ordinal) == true
            ? type.Namespace[(root.Length + 1)..].Replace('.', '/')
            : null;

    public static IEnumerable<Type> TypesUsedBy(Type type)
    {
        if (type.BaseType is { } parent) yield return parent;
        foreach (var contract in type.GetInterfaces()) yield return contract;
        foreach (var attribute in type.CustomAttributes) yield return attribute.AttributeType;
        foreach (var field in type.GetFields(Declared)) yield return field.FieldType;
        var constructors = type.GetConstructors(Declared).Cast<MethodBase>();
        foreach (var used in constructors.Concat(type.GetMethods(Declared)).SelectMany(TypesUsedBy))
            yield return used;
    }

    private static IEnumerable<Type> TypesUsedBy(MethodBase method)
    {
        foreach (var parameter in method.GetParameters()) yield return parameter.ParameterType;
        if (method is MethodInfo { ReturnType: var result }) yield return result;
        var body = method.GetMethodBody();
        if (body is null) yield break;
        foreach (var local in body.LocalVariables) yield return local.LocalType;
        foreach (var mention in MethodBodies.MentionsIn(method))
            foreach (var used in TypesNamedBy(mention.Member)) yield return used;
    }

    private static IEnumerable<Type> TypesNamedBy(MemberInfo member)
    {
        if (member is Type type) yield return type;
        if (member.DeclaringType is { } owner) yield return owner;
        if (member is FieldInfo field) yield return field.FieldType;
        if (member is not MethodBase called) yield break;
        foreach (var parameter in called.GetParameters()) yield return parameter.ParameterType;
        if (called is MethodInfo { ReturnType: var result }) yield return result;
        if (called.IsGenericMethod)
            foreach (var argument in called.GetGenericArguments()) yield return argument;
    }

    /// <summary>The types that a type is written with: those of <c>List&lt;int&gt;</c> are <c>List</c> and
    /// <c>int</c>.</summary>
    public static IEnumerable<Type> Parts(Type type)
    {
        if (type.HasElementType) return Parts(type.GetElementType()!);
        return type.IsConstructedGenericType
            ? type.GetGenericArguments().SelectMany(Parts).Prepend(type.GetGenericTypeDefinition())
            : [type];
    }
}
