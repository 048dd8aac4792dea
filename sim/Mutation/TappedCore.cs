using Hyperscale.Det.Nodes;
using Hyperscale.Det.Sim.Search.Census;
using Mono.Cecil;
using Mono.Cecil.Cil;
using Mono.Cecil.Rocks;

namespace Hyperscale.Det.Sim.Mutation;

/// <summary>A copy of core whose machines report each step to the <see cref="TypeCensus"/>. So the census
/// sees
/// the decisions inside nodes, and core needs no hook.</summary>
/// <remarks>It is rewritten with Mono.Cecil, which comes with Coyote.</remarks>
internal static class TappedCore
{
    public static MutatedSimulator Load()
    {
        using var core = ModuleDefinition.ReadModule(typeof(INode).Assembly.Location);
        var tap = core.ImportReference(typeof(TypeCensus).GetMethod(nameof(TypeCensus.OnStep)));
        foreach (var machine in TypeCensus.Machines)
        {
            var type = (TypeDefinition)core.LookupToken(machine.MetadataToken);
            AddTap(
                type.Methods.Single(method => method is { Name: nameof(INode.Step), IsVirtual: true }), tap);
        }

        using var image = new MemoryStream();
        core.Write(image);
        return new MutatedSimulator([image.ToArray()]);
    }

    private static void AddTap(MethodDefinition step, MethodReference tap)
    {
        // Short jumps may no longer reach their targets.
        step.Body.SimplifyMacros();
        var code = step.Body.GetILProcessor();
        var end = code.Create(OpCodes.Dup);
        foreach (var exit in step.Body.Instructions.Where(one => one.OpCode == OpCodes.Ret))
        {
            exit.OpCode = OpCodes.Br;
            exit.Operand = end;
        }

        code.Append(end);
        code.Emit(OpCodes.Box, step.ReturnType);
        code.Emit(OpCodes.Ldarg_0);
        code.Emit(OpCodes.Ldarg_1);
        code.Emit(OpCodes.Box, step.Parameters[0].ParameterType);
        code.Emit(OpCodes.Call, tap);
        code.Emit(OpCodes.Ret);
    }
}
