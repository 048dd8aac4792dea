using System.Text;
using Hyperscale.Det.Jobs.JobFile.Json;
using Hyperscale.Det.Jobs.Scenarios;
using Hyperscale.Det.Kernel.Declarations;

namespace Hyperscale.Det.Jobs.JobFile.Parts;

/// <summary>Puts the steps of each flow in place of its calls, and the text of each <c>bodyTemplate</c> in
/// place of its name. Names of files then begin at the job's folder.</summary>
internal sealed class FlowCalls
{
    private const int DepthMax = 8;

    private readonly Composition _composition;
    private readonly JobNode _job;
    private readonly ValueNames _names;
    private readonly FlowVariables _variables;
    private readonly List<string> _open = [];

    // What the calls have added, at least.
    private long _bytes;

    public FlowCalls(JobNode job, Composition composition)
    {
        (_job, _composition, _names) = (job, composition, new ValueNames(job));
        _variables = new FlowVariables(_names, composition);
    }

    public JobNode Expand()
    {
        var none = new FlowValues(_variables, _names, _composition);
        var job = Expand(_job.With("flows", null), JobSpecReader.Shape, none);
        if (_variables.Added is []) return job;

        var added = new JobNode.Map(_variables.Added, job.Place);
        return job.With("variables", Overlay.Merge(added, job["variables"] ?? added));
    }

    private JobNode Expand(JobNode node, JobFileShape? shape, FlowValues values)
    {
        if (_composition.Fault is not null) return node;

        var place = node.Place with { Caller = values.Caller };
        switch (node)
        {
            case JobNode.Text text when shape?.Has(Forms.File) == true:
                return FindFile(text with { Place = place }, shape.Value, values);
            case JobNode.Text text:
                return Count(new JobNode.Text(values.Fill(text.Value, shape), place));
            case JobNode.List when shape?.Declared.Inner?.Invoke() == StepSpec.Declared:
                var steps = node.Items.SelectMany(step => ExpandStep(step, shape.Value.Each, values));
                return new JobNode.List([.. steps], place);
            case JobNode.List:
                var each = shape?.Has(Forms.List) == true ? shape.Value.Each : (JobFileShape?)null;
                return Count(node.ChangeItems(item => Expand(item, each, values)) with { Place = place });
            case JobNode.Map:
                var fields = node.Fields.Select(field => new NodeField(
                    values.FillPlainly(field.Name), Expand(field.Value, shape?.Field(field.Name), values)));
                return Count(new JobNode.Map([.. fields], place));
            default:
                return Count(node with { Place = place });
        }
    }

    private JobNode Count(JobNode node)
    {
        if (node.Place.Caller is not { } caller) return node;

        _bytes += 1 + (node.Scalar?.Length ?? node.Fields.Sum(field => field.Name.Length));
        if (_bytes > JobLimits.SpecBytesMax)
            _composition.Fail(
                node with { Place = caller },
                $"makes the job larger than {JobLimits.SpecBytesMax} bytes with its flows written out; use "
                    + "repeat or forEach");
        return node;
    }

    private JobNode FindFile(JobNode.Text named, JobFileShape shape, FlowValues values)
    {
        var writer = (values.FindWhole(named) ?? named).Place.File;
        var written = values.FillPlainly(named.Value);
        var path = PartPath.Resolve(written, writer, _composition.Folder.FullPath);
        // The reader says what is wrong with a name. Only included files reach out of the job's folder.
        JobNode unchanged = new JobNode.Text(written, named.Place);
        if (path is null || (writer == "" && JobFileName.Of(path) is null)) return unchanged;

        if (shape.Declared.Name == "bodyTemplate" && _composition.Folder.ReadTemplate(path) is { } saved
            && SavedText.ToUtf8(saved, out _) is { } utf8)
        {
            var text = named with { Value = values.Fill(Encoding.UTF8.GetString(utf8.Span), shape: null) };
            return new JobNode.Map([new("text", Count(text))], named.Place);
        }

        var name = PartPath.NameOnWorkers(path);
        if (name != path) _composition.Sources[name] = new FileSource(path);
        return named with { Value = name };
    }

    private List<JobNode> ExpandStep(JobNode step, JobFileShape shape, FlowValues values)
    {
        var call = Expand(step.With("with", null), shape, values);
        if (step["with"] is { } with) call = call.With("with", PassOn(with, shape.Field("with"), values));
        if (call["flow"] is not { } named)
        {
            values.Pass(call);
            return [call];
        }

        if (FindFlow(call, named) is not { } flow) return [];

        var given = new FlowValues(_variables, _names, _composition)
        {
            Outer = values,
            Caller = call.Place,
            Given = call["with"]?.Fields ?? [],
        };
        _open.Add(flow.Name);
        var written = flow.Value is JobNode.List ? flow.Value.Items : [flow.Value];
        List<JobNode> steps = [.. written.SelectMany(inner => ExpandStep(inner, shape, given))];
        _open.RemoveAt(_open.Count - 1);

        var list = new JobNode.List(steps, call.Place);
        CheckValues(flow.Name, given, list);
        var group = call.With("flow", null).With("with", null);
        return group.Fields is [] ? steps : [group.With("steps", list)];
    }

    // A value that is only handed on stays what it is, and needs no variable of its own.
    private JobNode PassOn(JobNode with, JobFileShape? shape, FlowValues values) =>
        with.ChangeFields(field => values.FindWhole(field.Value) ?? Expand(field.Value, shape?.Each, values));

    private NodeField? FindFlow(JobNode call, JobNode named)
    {
        var flows = _job["flows"]?.Fields ?? [];
        var (name, known) = (named.Scalar ?? "", flows.Select(flow => flow.Name));
        var found = flows.Where(flow => flow.Name == name).ToList();
        if (found is [])
            _composition.Fail(named, $"is {FoundText.Quoted(name)}, which is no flow; " + (flows is []
                ? "add it to flows, or include the file that has it"
                : $"use one of {FoundText.Listed([.. known])}{NearestName.Hint(name, known)}"));
        else if (found is [_, var second, ..])
            _composition.Fail(second.Value, "appears more than once; keep one");
        else if (_open.IndexOf(name) is >= 0 and var first)
            _composition.Fail(
                named, $"makes a cycle: {Includes.DescribeCycle(_open.Skip(first).Append(name))}");
        else if (_open.Count == DepthMax)
            _composition.Fail(named, $"is inside {DepthMax} other calls; call fewer flows from flows");
        else if (call["with"] is { } with and not JobNode.Map)
            _composition.Fail(with, "is no object; write names and values, such as { user: anna }");
        else if (call.Fields.FirstOrDefault(field => !BelongsToCall(field.Name)).Value is { } other)
            _composition.Fail(
                other, "does not go with flow; write it in a step of the flow, or as a value under with");
        return _composition.Fault is null ? found[0] : null;
    }

    private static bool BelongsToCall(string field) =>
        field is "flow" or "with" || (field != "steps" && StepGroup.Declared.Has(field));

    /// <summary>A value that has no effect, or only in part, would send other requests than the user means.
    /// </summary>
    private void CheckValues(string flow, FlowValues values, JobNode steps)
    {
        if (values.Given is []) return;

        var made = ValueNames.ListMade(steps).ToList();
        foreach (var (name, value) in values.Given)
        {
            if (made.Contains(name))
                _composition.Fail(value, "is also a name that the flow extracts or loops over; rename one");

            var computed = _job["variables"]?.Fields.FirstOrDefault(variable =>
                values.OfJob.Contains(variable.Name) && _names.ListUsed(variable.Value).Contains(name));
            if (computed?.Name is { } other)
                _composition.Fail(
                    value,
                    $"does not reach the variable {other}, which the flow uses and which "
                        + $"has the job's ${{{name}}}; compute that value in the flow's steps");
        }

        foreach (var (name, value) in values.Unused)
            _composition.Fail(value, $"is not used by the flow {FoundText.Quoted(flow)}; remove it"
                + NearestName.Hint(name, values.OfJob));
    }
}
