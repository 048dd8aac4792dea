using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Tests.Core.Decisions.ResourceGuards;

/// <summary>Whatever tells two states apart shows in their fingerprints.</summary>
public sealed class ResourceFingerprintTests
{
    [Fact]
    public void Guards_that_saw_something_else_of_memory_or_descriptors_have_other_fingerprints() =>
        Assert.Distinct(new[] { (0.5, 0.1), (0.4, 0.1), (0.5, 0.2) }.Select(seen =>
        {
            var bench = new GuardBench();
            bench.Look(memory: seen.Item1, descriptors: seen.Item2);
            // What is filtered and what was read last are the same again.
            for (var i = 0; i < 3; i++) bench.Look(memory: 0.5, descriptors: 0.1);
            var fingerprint = new Fingerprint();
            bench.Guard.AddTo(ref fingerprint);
            return fingerprint.Value;
        }));
}
