using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel.Wire;
using Hyperscale.Det.Results;

namespace Hyperscale.Det.Protocol;

/// <summary>A job sends load from a datacenter to a host.</summary>
[Encoded]
public sealed partial record RunningLoad(
    [Field(1)] OtherJob Job, [Field(2, Max = JobHosts.LengthMax)] string Host)
{
    public const int CountMax = 256;
}
