using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Jobs.JobFile.Parts;

/// <summary>Gives the job's <c>http</c> to its workflows, <c>before</c> and <c>after</c>.</summary>
internal static class SharedHttp
{
    public static JobNode HandOut(JobNode job, Composition composition)
    {
        if (job["http"] is not { } shared) return job.With("http", null);
        if (shared is not JobNode.Map)
            composition.Fail(shared, "is no object; write fields such as headers below it");

        var (names, extracted) = (new ValueNames(job), new SortedKeys<string>());
        return job.With("http", null)
            .Change("workflows", workflows => workflows.ChangeItems(ToWorkflow))
            .Change("before", steps => steps.ChangeSteps(ToStep))
            .Change("after", steps => steps.ChangeSteps(ToStep));

        JobNode ToWorkflow(JobNode workflow) =>
            string.Equals(workflow["kind"]?.Scalar?.Trim(), "http", StringComparison.OrdinalIgnoreCase)
                ? workflow.With("http", workflow["http"] is { } own ? Overlay.MergeHttp(shared, own) : shared)
                : workflow;

        // These steps have no http of their own, so each gets what the steps of a workflow would share.
        JobNode ToStep(JobNode step)
        {
            if ((step["url"] ?? step["click"]) is null) return step;

            var sendable = KeepKnown(shared.Change("headers", KeepKnown)).Fields
                .Where(field => field.Name is "headers" or "auth" or "expect" or "timeout" or "redirects");
            foreach (var (name, _) in step["extract"]?.Fields ?? []) extracted.Add(name);
            return Overlay.MergeHttp(new JobNode.Map([.. sendable], shared.Place), step);
        }

        bool IsKnown(JobNode value) => names.ListUsed(value)
            .All(name => names.IsDeclared(name) || extracted.Contains(name) || name.All(char.IsAsciiDigit));

        JobNode KeepKnown(JobNode map) => map.KeepFields(field => IsKnown(field.Value));
    }
}
