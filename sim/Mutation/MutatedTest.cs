using System.Collections;
using System.Reflection;

namespace Hyperscale.Det.Sim.Mutation;

/// <summary>Runs a test of core with another build of core.</summary>
internal static class MutatedTest
{
    private const string Namespace = "Hyperscale.Det.Tests.Core.";

    // How xunit marks the exception of a test that skips itself.
    private const string Skipped = "$XunitDynamicSkip$";

    /// <summary>The tests that are neither explicit nor asynchronous, and need nothing from xunit.</summary>
    public static IEnumerable<string> NamesIn(Assembly tests) =>
        from type in tests.GetExportedTypes()
        where !type.IsAbstract && type.GetConstructor(Type.EmptyTypes) is not null
        from method in type.GetMethods()
        where method.ReturnType == typeof(void) && method.GetCustomAttributesData().Any(attribute =>
            attribute.AttributeType.Name is "FactAttribute" or "TheoryAttribute"
            && attribute.NamedArguments.Count == 0)
        select $"{type.FullName![Namespace.Length..]}.{method.Name}";

    /// <summary>Why the test fails; null when it passes.</summary>
    /// <param name="test">Type and method, without the common namespace.</param>
    public static string? Run(Assembly tests, string test)
    {
        if (Find(tests, test) is not { ReflectedType: { } type } method) return "core has no such test";
        foreach (var arguments in CasesOf(method))
            if (FaultOf(type, method, arguments) is { } fault) return fault;
        return null;
    }

    /// <inheritdoc cref="Run" path="/param"/>
    public static MethodInfo? Find(Assembly tests, string test)
    {
        var dot = test.LastIndexOf('.');
        return tests.GetType(Namespace + test[..Math.Max(0, dot)])?.GetMethod(test[(dot + 1)..]);
    }

    private static string? FaultOf(Type type, MethodInfo method, object?[] arguments)
    {
        object? test = null;
        try
        {
            test = Activator.CreateInstance(type);
            // Unlike MethodInfo.Invoke, this fills a params array and optional parameters.
            const BindingFlags call = BindingFlags.InvokeMethod | BindingFlags.OptionalParamBinding;
            type.InvokeMember(method.Name, call, null, test, arguments, null);
            return null;
        }
        catch (TargetInvocationException failed)
        {
            var message = failed.InnerException!.Message;
            return message.StartsWith(Skipped, StringComparison.Ordinal) ? null : message;
        }
        finally
        {
            (test as IDisposable)?.Dispose();
        }
    }

    /// <summary>The arguments of each case; one empty case if the method has none.</summary>
    private static List<object?[]> CasesOf(MethodInfo method)
    {
        if (method.ReturnType != typeof(void))
            throw new ArgumentException($"{method.Name} is not a test that runs to its end at once");
        if (method.GetParameters().Length == 0) return [[]];
        var types = method.GetParameters().Select(parameter => parameter.ParameterType).ToList();
        return
        [
            .. method.GetCustomAttributes().SelectMany(attribute => RowsOf(method, attribute))
                .Select(
                    row => row.Select((value, i) => Widened(value, types.ElementAtOrDefault(i))).ToArray()),
        ];
    }

    // The simulator does not know xunit's types.
    private static IEnumerable<object?[]> RowsOf(MethodInfo method, Attribute attribute)
    {
        var type = attribute.GetType();
        if (type.Name == "InlineDataAttribute") return [(object?[])Get("Data")];
        if (type.Name != "MemberDataAttribute") return [];
        const BindingFlags any = BindingFlags.Public | BindingFlags.Static | BindingFlags.FlattenHierarchy
            | BindingFlags.GetProperty | BindingFlags.GetField | BindingFlags.InvokeMethod;
        var rows = (IEnumerable)method.ReflectedType!.InvokeMember(
            (string)Get("MemberName"), any, null, null, [], null)!;
        return rows.Cast<object>().Select(row => row as object?[]
            ?? (object?[])row.GetType()
                .GetInterface("ITheoryDataRow")!.GetMethod("GetData")!.Invoke(row, [])!);

        object Get(string property) => type.GetProperty(property)!.GetValue(attribute)!;
    }

    private static object? Widened(object? value, Type? type) =>
        value is int or double
            && (Nullable.GetUnderlyingType(type ?? typeof(int)) ?? type) is { IsPrimitive: true } number
            ? Convert.ChangeType(value, number, null)
            : value;
}
