using Hyperscale.Det.Shell.Load.Generator;
using Hyperscale.Det.Shell.Load.Generator.Sockets;

namespace Hyperscale.Det.Tests.Shell.Load.Generator;

public sealed class LoadLoopTests
{
    [Fact]
    public void A_connection_that_replaces_another_one_takes_its_place()
    {
        var config = Loads.Config("http://127.0.0.1/", 1, vus: 1);
        Assert.True(HttpLoad.TryCreate(config, new SystemHost(), out var load, out _));
        using var disposed = load;
        var loop = load.Loops[0];
        var origin = Origin.Of(new Uri("http://127.0.0.1/"));

        var first = loop.AddConnection(origin, null!);
        var second = loop.AddConnection(origin, null!, replaced: first);

        Assert.Equal((0, 0), (first!.Number, second!.Number));
    }
}
