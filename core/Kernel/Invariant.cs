using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;

namespace Hyperscale.Det.Kernel;

/// <summary>An invariant does not hold. That is a bug, never bad input. The shell stops the node; the
/// simulator reports the seed.</summary>
public sealed class InvariantViolationException(string expression, string member, int line)
    : Exception($"{member}:{line}: {expression}");

/// <summary>Assertions that also run in release builds.</summary>
public static class Invariant
{
    public static void Holds(
        [DoesNotReturnIf(false)] bool condition,
        [CallerArgumentExpression(nameof(condition))] string expression = "",
        [CallerMemberName] string member = "",
        [CallerLineNumber] int line = 0)
    {
        if (!condition) Fail(expression, member, line);
    }

    // A method of its own, so that Holds is inlined as one branch.
    [DoesNotReturn]
    private static void Fail(string expression, string member, int line) =>
        throw new InvariantViolationException(expression, member, line);
}
