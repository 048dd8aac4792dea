namespace Hyperscale.Det.Tests.Shell;

/// <summary>The collection of tests that run while no other test does. Each says why it must.</summary>
[CollectionDefinition(nameof(RunsAlone), DisableParallelization = true)]
public sealed class RunsAlone;
