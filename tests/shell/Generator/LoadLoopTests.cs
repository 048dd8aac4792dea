using Hyperscale.Det.Shell.Generator.Loop;
using Hyperscale.Det.Shell.Generator.Meters;
using Hyperscale.Det.Shell.Generator.Sockets;

namespace Hyperscale.Det.Tests.Shell.Generator;

public sealed class LoadLoopTests
{
    [Fact]
    public void A_connection_that_replaces_another_one_takes_its_place()
    {
        using var origins = new Origins(new SystemHost(), TlsSettings.Default, () => { });
        var recorder = new LoadRecorder(origins.Host, 1, []);
        using var loop = new LoadLoop(origins, recorder[0], recorder.Ignored, (_, _) => null!);
        var origin = Origin.Of(new Uri("http://127.0.0.1/"));

        var first = loop.AddConnection(origin, null!);
        var second = loop.AddConnection(origin, null!, replaced: first);

        Assert.Equal((0, 0), (first!.Number, second!.Number));
    }
}
