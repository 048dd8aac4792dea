using Hyperscale.Det.Jobs.JobFile.Json;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Jobs.JobFile.Parts;

/// <summary>One plain job from the files that a user has written. It remembers where each value came from.
/// </summary>
public sealed class ComposedJob
{
    private readonly JobNode? _job;
    private readonly Composition _composition;

    /// <param name="json">The job file. If it is no object, it stays for the reader.</param>
    /// <param name="saved">The values of the environment's files, the strongest first.</param>
    /// <param name="ofCommand">The names of <c>--var</c>.</param>
    /// <param name="scale">Null to keep that of the file.</param>
    public ComposedJob(
        ReadOnlyMemory<byte> json, IJobFolder folder, IReadOnlyList<SavedValue> saved,
        IReadOnlyList<string>? ofCommand = null, string? scale = null)
    {
        (Json, _composition) = (json, new Composition(folder));
        if (json.Length > JobLimits.SpecBytesMax) return;
        if (JobNode.Parse(json, "", out _) is not JobNode.Map written) return;

        var includes = new Includes(_composition);
        var job = includes.MergeInto(written);
        (Included, IsPart) = (includes.Files, job["name"] is null);
        job = RepeatedNames.Number(new FlowCalls(job, _composition).Expand());
        if (Fault is not null) return;

        job = GivenNames.AddTo(job, [.. saved.Where(value => !value.IsOnlyForEnv)], ofCommand ?? []);
        job = WholeRows.ToColumns(SharedHttp.HandOut(job, _composition), _composition);
        var variables = job["variables"]?.Fields ?? [];
        if (Included.Count > 0) job = UnusedValues.Drop(job, field => field.Value.Place.File != "");
        Variables = [.. variables.Select(variable => variable.Name)];
        Unused = ListUnused(variables, job);

        if (scale is not null) job = job.With("scale", new JobNode.Text(scale, new JobPlace("", "$.scale")));
        (_job, Json) = (job, job.ToJson());
    }

    public ReadOnlyMemory<byte> Json { get; }

    /// <summary>Why it could not be put together; null if it could.</summary>
    public PlacedFault? Fault => _composition.Fault;

    /// <summary>The paths of the included files, from the job's folder.</summary>
    public IReadOnlyList<string> Included { get; } = [];

    /// <summary>Whether it has no name, as a file that is only included.</summary>
    public bool IsPart { get; }

    /// <summary>The names of all variables that its files have, also of those that it does not use.</summary>
    public IReadOnlyList<string> Variables { get; } = [];

    /// <summary>The included variables that it does not use, with the environment variable of each secret.
    /// </summary>
    public IReadOnlyList<(string Name, string? SecretSource)> Unused { get; } = [];

    public FileSource FindSource(string name) => _composition.Sources.GetValueOrDefault(name) ?? new(name);

    /// <param name="path">A JSON path in the plain job.</param>
    public JobPlace FindPlace(string path)
    {
        // The variables of all files are one object.
        if (_job is not { } node || path == "$.variables") return new JobPlace("", path);

        var reached = "$";
        while (FindChild(node, reached, path) is var (child, childPath)) (node, reached) = (child, childPath);
        return node.Place with { Path = node.Place.Path + path[Math.Min(reached.Length, path.Length)..] };
    }

    private static (JobNode Child, string Path)? FindChild(JobNode node, string reached, string path)
    {
        var children = node.Items.Select((item, index) => (item, $"{reached}[{index}]"))
            .Concat(node.Fields.Select(field => (field.Value, JsonFields.PathOf(reached, field.Name))));
        foreach (var (child, childPath) in children)
            if (JsonLines.IsWithin(path, childPath)) return (child, childPath);
        return null;
    }

    private static List<(string, string?)> ListUnused(IReadOnlyList<NodeField> variables, JobNode job)
    {
        var kept = new SortedKeys<string>((job["variables"]?.Fields ?? []).Select(variable => variable.Name));
        return
        [
            .. from variable in variables
               where !kept.Contains(variable.Name)
               let source = variable.Value["secret"] is null ? null : variable.Value["env"]?.Scalar
               select (variable.Name, source),
        ];
    }
}
