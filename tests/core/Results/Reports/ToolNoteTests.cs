using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results;
using Hyperscale.Det.Results.Reports;

namespace Hyperscale.Det.Tests.Core.Results.Reports;

public sealed class ToolNoteTests
{
    [Fact]
    public void A_failed_job_names_only_the_tools_that_have_measured_something()
    {
        var spec = Specs.Job() with { Workflows = [CreateWorkflow("ran"), CreateWorkflow("missing")] };
        var outcome = new SlotOutcome(SlotState.Failed, "failed", [CreateResult(0, 5), CreateResult(1, 0)]);
        var slot = new SlotStatus(0, "east", SlotPhase.Reported, "", outcome, []);
        var job = new JobStatus(
            new JobId(0, 1), spec, JobState.Failed, "failed", 1, new WallTime(0), new WallTime(1000), [slot]);

        var notes = JobReport.Of(job).Notes;

        var note = Assert.Single(notes, text => text.Contains("was measured by", StringComparison.Ordinal));
        Assert.StartsWith("workflow 'ran' ", note, StringComparison.Ordinal);
    }

    private static WorkflowSpec CreateWorkflow(string name) => Specs.Job().Workflows[0] with
    {
        Name = name,
        Kind = WorkflowKind.Tool,
        Exec = null,
        Vus = 1,
        Tool = new ToolSpec(LoadTool.K6, "script.js", null, []),
    };

    private static WorkflowResult CreateResult(int workflow, long requests)
    {
        var stats = AttemptStats.None with { Requests = requests };
        var outcome = new AttemptOutcome(AttemptState.Failed, "exit code 1", 1, stats, default);
        return new WorkflowResult(workflow, Attempts: 1, "worker", outcome);
    }
}
