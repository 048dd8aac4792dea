using Hyperscale.Det.Jobs.Scenarios;
using Hyperscale.Det.Jobs.Scenarios.Bodies;
using Hyperscale.Det.Jobs.Scenarios.Iterations;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Tests.Core.Jobs.Scenarios;

public sealed class StreamReadingTests
{
    [Theory]
    [InlineData(true, null)]
    [InlineData(false, "the stream ended before event 5")]
    public void Only_the_end_of_its_duration_excuses_missing_events(bool isDeadline, string? fault)
    {
        var stream = new StreamReading(new Listener());
        stream.Expect(new StreamSpec(StreamFormat.Chunks, 5, null, Duration.FromSeconds(1)));
        stream.TakeHead(200, []);

        if (isDeadline) Assert.True(stream.TryEndAtDeadline());
        stream.TakeEnd();

        Assert.Equal(fault, stream.Fault);
    }

    private sealed class Listener : IStreamListener
    {
        public void OnEvent()
        {
        }

        public bool IsAwaited(in ResponseView one) => false;
    }
}
