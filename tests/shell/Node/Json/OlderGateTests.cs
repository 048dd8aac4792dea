using System.Reflection;
using System.Runtime.CompilerServices;
using Hyperscale.Det.Nodes.ClusterReports;
using Hyperscale.Det.Shell.Node.Json;

namespace Hyperscale.Det.Tests.Shell.Node.Json;

/// <summary>An older gate leaves out the fields that were added since. The generated reader then sets them to
/// null, whatever their initializers say.</summary>
public sealed class OlderGateTests
{
    [Theory]
    [InlineData(typeof(StatusJson))]
    [InlineData(typeof(ExplanationJson))]
    [InlineData(typeof(ClusterJson))]
    public void An_added_list_is_never_null_unless_its_type_says_so(Type answer) =>
        Assert.Empty(NullListsIn(answer, []));

    private static IEnumerable<string> NullListsIn(Type type, HashSet<Type> seen)
    {
        if (!type.Name.EndsWith("Json", StringComparison.Ordinal) || !seen.Add(type)) yield break;
        var empty = RuntimeHelpers.GetUninitializedObject(type);
        var first = type.GetConstructors().SelectMany(one => one.GetParameters()).Select(one => one.Name);
        foreach (var property in type.GetProperties().Where(one => one.CanWrite))
        {
            var items = property.PropertyType.GenericTypeArguments;
            foreach (var name in NullListsIn(items.LastOrDefault(property.PropertyType), seen))
                yield return name;
            if (items.Length > 0 && !first.Contains(property.Name) && property.GetValue(empty) is null
                && new NullabilityInfoContext().Create(property).ReadState == NullabilityState.NotNull)
                yield return $"{type.Name}.{property.Name}";
        }
    }
}
