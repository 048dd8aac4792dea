using Hyperscale.Det.Results;

namespace Hyperscale.Det.Tests.Core.Results;

public sealed class IterationBoundTests
{
    [Fact]
    public void Each_workflow_keeps_its_highest_runs_and_its_highest_iterations() => Assert.Equal(
        [new(0, 1, 2), new(1, 9, 8)], IterationBound.Highest([new(1, 9, 3), new(0, 1, 2), new(1, 4, 8)]));
}
