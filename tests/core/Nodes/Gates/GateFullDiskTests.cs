using Hyperscale.Det.Decisions.IdempotentSubmissions;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Protocol;

namespace Hyperscale.Det.Tests.Core.Nodes.Gates;

/// <summary>What a gate answers while no quorum has room on its disks.</summary>
public sealed class GateFullDiskTests
{
    private readonly GateBench _bench = new();

    [Theory]
    [InlineData(null)]
    [InlineData("key")]
    public void A_submission_is_turned_away_and_told_whose_disk_is_full(string? key)
    {
        _bench.When(new NodeInput.DiskSpaceChanged(IsFull: true));
        _bench.Forget();

        _bench.Ask(new ClientRequest.SubmitJob(
            Specs.Job(), key is null ? null : IdempotencyKey.Of(key, 1, 1)));

        var answer = Assert.IsType<ClientResponse.Unavailable>(Assert.Single(_bench.Replies));
        Assert.Equal("the disk of gate-a is full; free some space on it", answer.Reason);
    }

    [Fact]
    public void Jobs_can_still_be_looked_at_and_are_taken_again_once_there_is_room()
    {
        var job = _bench.Submit(Specs.Job());
        _bench.When(new NodeInput.DiskSpaceChanged(IsFull: true));
        _bench.Forget();

        _bench.Ask(new ClientRequest.GetJob(job));
        Assert.IsType<ClientResponse.Status>(Assert.Single(_bench.Replies));

        _bench.When(new NodeInput.DiskSpaceChanged(IsFull: false));
        Assert.NotEqual(job, _bench.Submit(Specs.Job()));
    }
}
