using Xunit.v3;

namespace Hyperscale.Det.Tests;

/// <summary>For a test that takes seconds, or needs another program such as a browser. <c>dotnet test</c>
/// leaves it out, and <c>.ci/run</c> runs it.</summary>
[AttributeUsage(AttributeTargets.Class | AttributeTargets.Method)]
public sealed class SlowAttribute : Attribute, ITraitAttribute
{
    public IReadOnlyCollection<KeyValuePair<string, string>> GetTraits() => [new("speed", "slow")];
}
