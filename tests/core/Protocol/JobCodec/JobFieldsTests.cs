using CsCheck;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel.Ids;
using Hyperscale.Det.Kernel.Wire;
using Hyperscale.Det.Protocol.JobCodec;
using Hyperscale.Det.Results;
using Hyperscale.Det.Tests.Core.Jobs;
using Hyperscale.Det.Tests.Core.Kernel.Wire;

namespace Hyperscale.Det.Tests.Core.Protocol.JobCodec;

public sealed class JobFieldsTests
{
    [Fact]
    public void A_job_id_comes_back() => Check(JobGens.JobId, JobIdFields.Write, JobIdFields.Read);

    [Fact]
    public void A_slot_key_comes_back() => Check(JobGens.SlotKey, SlotKey.Write, SlotKey.Read);

    [Fact]
    public void An_attempt_key_comes_back() =>
        Check(JobGens.AttemptKey, AttemptKey.Write, AttemptKey.Read);

    [Fact]
    public void A_job_comes_back() => Check(JobGens.JobSpec, JobFields.Write, JobFields.ReadJobSpec);

    [Fact]
    public void Any_job_that_a_file_can_say_comes_back() =>
        Check(ValidJobs.Any, JobFields.Write, JobFields.ReadJobSpec);

    [Fact]
    public void A_workflow_comes_back() =>
        Check(JobGens.Workflow, WorkflowSpecFields.Write, WorkflowSpecFields.Read);

    [Fact]
    public void Numbers_of_a_run_come_back() =>
        Check(JobGens.AttemptStats, AttemptStats.Write, AttemptStats.Read);

    [Fact]
    public void An_attempts_outcome_comes_back() =>
        Check(JobGens.AttemptOutcome, JobFields.Write, AttemptOutcome.Read);

    [Fact]
    public void A_workflows_result_comes_back() => Check(
        JobGens.SlotOutcome.Where(o => o.Workflows.Count > 0).Select(outcome => outcome.Workflows[0]),
        WorkflowResult.Write,
        WorkflowResult.Read);

    [Fact]
    public void A_slots_outcome_comes_back() =>
        Check(JobGens.SlotOutcome, JobFields.Write, SlotOutcome.Read);

    [Fact]
    public void A_slots_status_comes_back() => Check(
        JobGens.JobStatus.Where(s => s.Slots.Count > 0).Select(status => status.Slots[0]),
        SlotStatus.Write,
        SlotStatus.Read);

    [Fact]
    public void Progress_comes_back() => Check(
        JobGens.Progress.Where(list => list.Count > 0).Select(list => list[0]),
        WorkflowProgress.Write,
        WorkflowProgress.Read);

    [Fact]
    public void A_status_comes_back() =>
        Check(JobGens.JobStatus, JobFields.Write, JobFields.ReadJobStatus, iterations: 20);

    [Fact]
    public void A_summary_comes_back() =>
        Check(JobGens.JobSummary, JobSummary.Write, JobSummary.Read);

    [Fact]
    public void A_fault_comes_back() => Check(JobGens.JobFault, JobFault.Write, JobFault.Read);

    /// <summary>A value comes back; later versions may add fields; what is missing is named.</summary>
    private static void Check<T>(
        Gen<T> values, Action<FieldWriter, T> write, FieldsReader<T?> read, int iterations = 40) =>
        values.Sample(
            value =>
            {
                var writer = new FieldWriter();
                write(writer, value);
                Assert.Null(Fault(writer.Written, out var content));
                Assert.Equal(Content.Of(value), content);
                Evolution.UnknownFieldsAreSkipped(writer.Written, Fault);
                Evolution.MissingFieldsAreNamed(typeof(T), writer.Written, Fault);

                string? Fault(ReadOnlySpan<byte> fields, out string found)
                {
                    var reader = new FieldReader(fields);
                    found = Content.Of(read(ref reader));
                    return reader.Fault;
                }
            },
            iter: iterations);
}
