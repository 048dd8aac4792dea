using Hyperscale.Det.Decisions.ResourceGuards;
using Hyperscale.Det.Foundations.Membership;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Wire;

namespace Hyperscale.Det.Tests.Core.Decisions.ResourceGuards;

/// <summary>Fields that nodes once sent and nobody read.</summary>
public sealed class RetiredFieldsTests
{
    private static readonly ResourceUsage Usage = new(1, 2, 3, 4);

    [Fact]
    public void A_workers_report_with_processes_workflows_and_enforcer_is_accepted()
    {
        var report = new WorkerResourceReport(2, Usage, 1000, "memory");
        var writer = new FieldWriter();
        WorkerResourceReport.Write(writer, report);
        writer.Number(4, 7);
        writer.Nested(5, Usage, ResourceFields.Write);
        writer.Text(7, "proc");

        var reader = new FieldReader(writer.ToArray());
        Assert.Equal(report, WorkerResourceReport.Read(ref reader));
    }

    [Fact]
    public void A_managers_view_with_what_the_manager_itself_uses_is_accepted()
    {
        var view = new ManagerLocalView(NodeId.Of("m"), new StateVersion(1, 2), [], Duration.Zero);
        var writer = new FieldWriter();
        ManagerLocalView.Write(writer, view);
        writer.Nested(3, Usage, ResourceFields.Write);

        var reader = new FieldReader(writer.ToArray());
        Assert.Equal(Content.Of(view), Content.Of(ManagerLocalView.Read(ref reader)!));
    }
}
