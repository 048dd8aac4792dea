using Hyperscale.Det.Jobs;
using Hyperscale.Det.Reliability;
using Hyperscale.Det.Wire;

namespace Hyperscale.Det.Protocol.Codec;

// Encodes messages about retries.
public static partial class MessageCodec
{
    private static void Write(FieldWriter writer, Message.RetryAnswered answered)
    {
        Write(writer, answered.Attempt);
        writer.Number(2, answered.Fence);
        writer.Number(3, (long)answered.Decision);
        writer.Number(4, answered.Left);
    }

    private static Message.RetryAnswered? ReadRetryAnswered(ref FieldReader reader)
    {
        AttemptKey attempt = default;
        var fence = 0L;
        var decision = RetryDecision.Granted;
        var left = 0;
        while (reader.Next(out var field))
        {
            switch (field)
            {
                case 1: attempt = ReadAttempt(ref reader); break;
                case 2: fence = ReadFence(ref reader); break;
                case 3: decision = reader.Choice("decision", RetryDecision.WorkflowExhausted); break;
                case 4: left = reader.Integer("left", 0, JobLimits.RetryBudgetMax); break;
                default: break;
            }
        }

        reader.Require(1, "attempt");
        reader.Require(2, "fence");
        reader.Require(3, "decision");
        reader.Require(4, "left");
        return reader.Fault is null ? new Message.RetryAnswered(attempt, fence, decision, left) : null;
    }

    private static Message.RetryAsked? ReadRetryAsked(ref FieldReader reader) =>
        ReadAttemptAlone(ref reader) is { } attempt ? new Message.RetryAsked(attempt) : null;
}
