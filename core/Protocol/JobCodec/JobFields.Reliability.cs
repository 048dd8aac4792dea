using Hyperscale.Det.Decisions.RetriesAndBestEffort;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Wire;

namespace Hyperscale.Det.Protocol.JobCodec;

/// <content>Encodes retry budgets.</content>
public static partial class JobFields
{
    public static void Write(FieldWriter writer, RetryShare share)
    {
        writer.Number(1, share.Total);
        writer.Number(2, share.PerWorkflow);
        writer.Number(3, share.Share);
    }

    public static RetryShare? ReadRetryShare(ref FieldReader reader)
    {
        int total = 0, each = 0, share = 0;
        while (reader.Next(out var field))
        {
            switch (field)
            {
                case 1: total = ReadTotal(ref reader); break;
                case 2: each = ReadPerWorkflow(ref reader); break;
                case 3: share = reader.Integer("share", 0, JobLimits.RetryBudgetMax); break;
                default: break;
            }
        }

        reader.Require(1, "retryBudget");
        reader.Require(2, "retryBudgetPerWorkflow");
        reader.Require(3, "share");
        if (share > total) reader.Fail($"share is {share}; at most {total}, the whole budget, is allowed");
        return reader.Fault is null ? new RetryShare(total, each, share) : null;
    }

    public static void Write(FieldWriter writer, RetryBudgetState budget)
    {
        writer.Nested(1, budget.Share, Write);
        foreach (var used in budget.ConsumedByWorkflow) writer.Number(3, used);
    }

    /// <summary>Reads the retry budget of a slot with this many workflows.</summary>
    internal static RetryBudgetState? ReadRetryBudget(ref FieldReader reader, JobId job, int workflows)
    {
        RetryShare? share = null;
        var isFinal = false;
        var used = new List<int>();
        while (reader.Next(out var field))
        {
            switch (field)
            {
                case 1: share = reader.Nested("share", ReadRetryShare); break;
                // Older gates used this to say that the slot gets no more retries.
                case 2: isFinal = reader.Flag("final"); break;
                case 3 when reader.HasRoom("consumed", used.Count, workflows):
                    used.Add(reader.Integer("consumed", 0, JobLimits.RetryBudgetPerWorkflowMax));
                    break;
                default: break;
            }
        }

        reader.Require(1, "share");
        reader.Require(used.Count == workflows, "consumed of every workflow");
        if (reader.Fault is not null) return null;
        return new RetryBudgetState(job, isFinal ? share! with { Total = share.Share } : share!, used);
    }

    private static int ReadTotal(ref FieldReader reader) =>
        reader.Integer("retryBudget", 0, JobLimits.RetryBudgetMax);

    private static int ReadPerWorkflow(ref FieldReader reader) =>
        reader.Integer("retryBudgetPerWorkflow", 0, JobLimits.RetryBudgetPerWorkflowMax);
}
