using Hyperscale.Det.JobFile;
using Hyperscale.Det.JobFile.Json;
using Hyperscale.Det.Jobs;

namespace Hyperscale.Det.Tests.Core.JobFile;

public sealed class JobFileShapeTests
{
    private static readonly JobFileShape Job = EveryField.Shape();

    [Fact]
    public void The_job_with_every_field_is_valid()
    {
        var faults = new List<JobFault>();
        JobSpecReader.Read(
            System.Text.Encoding.UTF8.GetBytes(EveryField.Job), "http://target.example", faults);

        Assert.Empty(faults);
    }

    [Fact]
    public void The_job_with_every_field_has_every_field() =>
        Assert.True(Listed(Job) == "", $"Add to EveryField.Job: {Listed(Job)}");

    [Fact]
    public void The_reader_tells_types_ranges_and_what_is_required()
    {
        var workflow = Job.Field("workflows")!.Each!;

        Assert.Equal(JobFileTypes.Whole, workflow.Field("cores")!.Types);
        Assert.Equal((1, JobLimits.CoresMax), workflow.Field("cores")!.RangeOf(JobFileTypes.Whole));
        Assert.Equal(JobFileTypes.Duration, workflow.Field("duration")!.Types);
        Assert.True(workflow.IsRequired("kind"));
        Assert.False(workflow.IsRequired("duration"));
        Assert.Equal(["inOrder", "random", "unique"], Job.Field("data")!.Each!.Field("pick")!.Choices);
        Assert.Equal(JobFileTypes.Text, workflow.Field("http")!.Field("headers")!.Field("Accept")!.Types);
        Assert.Null(workflow.Field("cors"));
    }

    private static string Listed(JobFileShape shape) =>
        string.Join(", ", Unseen(shape, "$").Concat(Unseen(shape.Step, "a step")));

    private static IEnumerable<string> Unseen(JobFileShape shape, string path)
    {
        if (shape.Types == JobFileTypes.None) return [path];
        var isOpen = shape.Types.HasFlag(JobFileTypes.List)
            || (shape.Types.HasFlag(JobFileTypes.Object) && shape.Known.Count == 0);
        var each = !isOpen || shape.Each == shape.Step ? []
            : shape.Each is { } one ? Unseen(one, $"{path}[]") : [$"{path}[]"];
        return [.. shape.Known.SelectMany(name => Unseen(shape.Field(name)!, $"{path}.{name}")), .. each];
    }
}
