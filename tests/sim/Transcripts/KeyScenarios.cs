using Hyperscale.Det.Decisions.IdempotentSubmissions;
using Hyperscale.Det.Sim.Cluster.Plans;
using static Hyperscale.Det.Tests.Sim.Transcripts.Cluster;

namespace Hyperscale.Det.Tests.Sim.Transcripts;

/// <summary>Submissions with an idempotency key.</summary>
internal static class KeyScenarios
{
    private static readonly IdempotencyConfig Short =
        IdempotencyConfig.Default with { CommittedTtl = Seconds(5), CleanupInterval = Seconds(1) };

    private static readonly Plan ShortTimes = One with
    {
        Options = One.Options with
        {
            Gate = One.Options.Gate with { Idempotency = Short },
            Manager = One.Options.Manager with { Idempotency = Short },
        },
    };

    public static readonly IReadOnlyList<Scenario> All =
    [
        new("key-sent-twice", """
            A job is submitted twice with the same key. There is one job, and both answers name it.
            With a key, the first answer comes only after a datacenter has reserved the job.
            """, Seconds(2), One.Does(Submit(0, Job("checkout", 10), "order-1"), Repeat(1))),
        new("key-sent-to-another-gate", """
            A job is submitted twice with the same key, but to different gates.
            The second gate does not lead. It forwards the submission to the one that does and knows the key.
            """, Seconds(1), Replicated.Does(Submit(-1, Job("checkout", 10), "order-1"), Repeat(0))),
        new("key-sent-before-the-first-answer", """
            The datacenter is cut off, so the first submission has no answer yet when its key comes again.
            Both submissions wait for the same answer.
            """, Seconds(2.01), One.With(CutOff(-1, 2, "gate-1", "dc-a/manager-1")).Does(
                Submit(0, Job("checkout", 10), "order-1"), Repeat(1))),
        new("key-of-another-job", """
            Another job is submitted with a key that was used before. The gate refuses it.
            """, Seconds(1), One.Does(
                Submit(-1, Job("checkout", 10), "order-1"), Repeat(0, isOther: true))),
        new("key-expires", """
            Here, a key is kept for 5 s after the end of its job, and known as expired for 5 s more.
            In that time, the gate refuses to use it again. Later, it is a new key.
            """, Seconds(15.01), ShortTimes.Does(
                Submit(-3, Job("checkout", 1), "order-1"), Repeat(0), Repeat(6), Repeat(15))),
    ];
}
