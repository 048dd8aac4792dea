using System.Collections.ObjectModel;
using System.Reflection;

namespace Hyperscale.Det.Sim.Mutation;

/// <summary>Runs a test of core with another build of core.</summary>
internal static class MutatedTest
{
    private const string Namespace = "Hyperscale.Det.Tests.Core.";

    /// <summary>Why the test fails; null when it passes.</summary>
    /// <param name="test">Type and method, without the common namespace.</param>
    public static string? Run(Assembly tests, string test)
    {
        var dot = test.LastIndexOf('.');
        var type = tests.GetType(Namespace + test[..Math.Max(0, dot)]);
        if (type?.GetMethod(test[(dot + 1)..]) is not { } method) return "core has no such test";
        foreach (var arguments in CasesOf(method))
            if (FaultOf(type, method, arguments) is { } fault) return fault;
        return null;
    }

    private static string? FaultOf(Type type, MethodInfo method, object?[] arguments)
    {
        object? test = null;
        try
        {
            test = Activator.CreateInstance(type);
            // Unlike MethodInfo.Invoke, this fills a params array.
            type.InvokeMember(method.Name, BindingFlags.InvokeMethod, null, test, arguments, null);
            return null;
        }
        catch (TargetInvocationException failed)
        {
            return failed.InnerException!.Message;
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
        return
        [
            .. from attribute in method.GetCustomAttributesData()
               where attribute.AttributeType.Name == "InlineDataAttribute"
               let given = (ReadOnlyCollection<CustomAttributeTypedArgument>)
                   attribute.ConstructorArguments[0].Value!
               select given.Select(one => one.ArgumentType.IsEnum
                   ? Enum.ToObject(one.ArgumentType, one.Value!)
                   : one.Value).ToArray(),
        ];
    }
}
