using System.Reflection;
using Hyperscale.Det.Shell.Platform;
using Xunit.v3;

namespace Hyperscale.Det.Tests.Shell;

/// <summary>Skips a test where the system lacks what it uses.</summary>
internal static class Needs
{
    /// <summary>For its programs, signals and files, and for the nodes of a real cluster.</summary>
    public static void Linux() => Assert.SkipUnless(OperatingSystem.IsLinux(), "needs Linux");

    /// <summary>For what <c>hyperscale doctor</c> lists as different on the portable platform.</summary>
    public static void Native() => Assert.SkipUnless(Os.IsNative, "needs Linux's own calls");
}

/// <inheritdoc cref="Needs.Linux"/>
[AttributeUsage(AttributeTargets.Class | AttributeTargets.Method)]
internal sealed class NeedsLinuxAttribute : BeforeAfterTestAttribute
{
    public override void Before(MethodInfo methodUnderTest, IXunitTest test) => Needs.Linux();
}

/// <inheritdoc cref="Needs.Native"/>
[AttributeUsage(AttributeTargets.Class | AttributeTargets.Method)]
internal sealed class NeedsNativeAttribute : BeforeAfterTestAttribute
{
    public override void Before(MethodInfo methodUnderTest, IXunitTest test) => Needs.Native();
}
