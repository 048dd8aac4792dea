using System.Diagnostics.CodeAnalysis;

namespace Hyperscale.Det.Tests;

/// <summary>What a test does without a tool or a file that the repository does not have.</summary>
public static class Missing
{
    /// <summary>Skips the test. With <c>TESTS_NEED_TOOLS=1</c>, as at night, it fails instead: a test that
    /// is always skipped dies without a sign.</summary>
    public static void SkipWhen([DoesNotReturnIf(true)] bool isMissing, string what)
    {
        if (!isMissing) return;
        if (Environment.GetEnvironmentVariable("TESTS_NEED_TOOLS") == "1") Assert.Fail(what);
        Assert.Skip(what);
    }
}
