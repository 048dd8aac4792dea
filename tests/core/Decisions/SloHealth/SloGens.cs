using CsCheck;
using Hyperscale.Det.Decisions.SloHealth;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Tests.Core.Decisions.SloHealth;

internal static class SloGens
{
    public static readonly Gen<string> SampleKind =
        Gen.Int[0, Samples.Kinds.Length - 1].Select(i => Samples.Kinds[i]);

    public static readonly Gen<SloSummary> Summary = Gen.Select(
        Gen.Float[0, 1000], Gen.Float[0, 1000], Gen.Float[0, 1000], Gen.UInt, Gen.Float[0, 100],
        (p50, more, most, samples, score) =>
            new SloSummary(p50, p50 + more, p50 + more + most, samples, score, Duration.Zero));

    private static readonly Gen<int?> Target = Gen.Int[1, LatencySlo.TargetMsMax].Nullable();

    public static readonly Gen<RequestLatency> Request = Gen.Select(
        Gen.Int[0, 9], Gen.Select(Target, Target, Target), Summary, Gen.Long[1, 1000],
        Gen.Int[0, 60_000], Gen.Int[0, 60_000], (i, target, latency, samples, from, until) =>
            new RequestLatency(
                $"GET http://target-{i}:80/", new LatencySlo(target.Item1, target.Item2, target.Item3),
                new SloSummary(
                    latency.P50Ms, latency.P95Ms, latency.P99Ms, (uint)samples, i / 4f,
                    Duration.FromMilliseconds(until)),
                Duration.FromMilliseconds(from))
            {
                Failed = samples / (i + 1) * (i % 2),
            });

    public static readonly Gen<JobPart> Part =
        from request in Request
        from grade in Gen.Enum<PartGrade>()
        from work in Gen.Long[0, 9]
        select new JobPart(
            new JobId(1, 2), "job", "east", work, grade, request, ["http://a:80"], request.From,
            request.Summary.Age)
        {
            FailedMillionths = (int)request.Failed,
        };

    public static readonly Gen<DatacenterSlo> Datacenter =
        Summary.Select(summary => new DatacenterSlo(summary));
}
