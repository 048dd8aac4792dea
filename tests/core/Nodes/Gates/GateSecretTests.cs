using Hyperscale.Det.Kernel;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Tests.Core.Decisions.IdempotentSubmissions;
using Hyperscale.Det.Tests.Core.Jobs.JobFile;

namespace Hyperscale.Det.Tests.Core.Nodes.Gates;

public sealed class GateSecretTests
{
    private readonly GateTrio _trio = new();

    [Fact]
    public void A_key_returns_its_job_whatever_the_values_of_the_secrets_are()
    {
        var (key, primary) = (KeyGens.Opaque("order-1"), _trio.PrimaryOf(0));
        var other = _trio.AnotherThan(primary);
        var first = _trio.Submit(other, key, VariableTests.WithSecret("first"));
        _trio.Pass(Duration.FromSeconds(1));
        var job = Assert.IsType<ClientResponse.Accepted>(_trio.ReplyTo(first)).Job;

        foreach (var gate in GateTrio.Gates)
        {
            var repeat = _trio.Submit(gate, key, VariableTests.WithSecret("second"));
            _trio.Pass(Duration.FromSeconds(1));
            Assert.Equal(job, Assert.IsType<ClientResponse.Accepted>(_trio.ReplyTo(repeat)).OriginalJob);
        }
    }
}
