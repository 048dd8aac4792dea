using System.Reflection;
using Hyperscale.Det.Tests;
using Xunit.Sdk;
using Xunit.v3;

[assembly: TestFramework(typeof(LongTests))]

namespace Hyperscale.Det.Tests;

/// <summary>Gives each explicit test the trait <c>speed=long</c>. <c>dotnet test</c> can filter only by
/// traits, and prints a line for each explicit test that it does not run.</summary>
internal sealed class LongTests : XunitTestFramework
{
    protected override ITestFrameworkDiscoverer CreateDiscoverer(Assembly assembly) =>
        new Discoverer(base.CreateDiscoverer(assembly));

    private sealed class Discoverer(ITestFrameworkDiscoverer usual) : ITestFrameworkDiscoverer
    {
        public ITestAssembly TestAssembly => usual.TestAssembly;

        public ValueTask Find(
            Func<ITestCase, ValueTask<bool>> callback, ITestFrameworkDiscoveryOptions discoveryOptions,
            Type[]? types = null, CancellationToken? cancellationToken = null) =>
            usual.Find(test => callback(Mark(test)), discoveryOptions, types, cancellationToken);

        private static ITestCase Mark(ITestCase test)
        {
            if (test is XunitTestCase { Explicit: true } marked) marked.Traits["speed"] = ["long"];
            return test;
        }
    }
}
