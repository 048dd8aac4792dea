using System.Diagnostics;
using System.Reflection;
using System.Runtime.CompilerServices;

namespace Hyperscale.Det.Tests;

/// <summary>Tests that only compute yield the CPU to shell's tests, which run beside them in real time.
/// </summary>
internal static class LowPriority
{
    // On Linux a thread inherits its priority, so this has to run before the first thread starts.
    [ModuleInitializer]
    internal static void Take()
    {
        // The simulator also loads core's tests, for its mutants.
        if (Assembly.GetEntryAssembly() != typeof(LowPriority).Assembly) return;
        using var process = Process.GetCurrentProcess();
        if (process.PriorityClass == ProcessPriorityClass.Normal)
            process.PriorityClass = ProcessPriorityClass.BelowNormal;
    }
}
