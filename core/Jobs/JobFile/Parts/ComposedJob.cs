using Hyperscale.Det.Jobs.JobFile.Json;
using Hyperscale.Det.Jobs.Scenarios.Http;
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
    /// <param name="scale">Null to keep that of the file.</param>
    public ComposedJob(
        ReadOnlyMemory<byte> json, IJobFolder folder, IReadOnlyList<SavedValue> saved, string? scale = null)
    {
        (Json, _composition) = (json, new Composition(folder));
        if (json.Length > JobLimits.SpecBytesMax
            || JobNode.Parse(json, "", out _) is not JobNode.Map job) return;

        var includes = new Includes(_composition);
        _job = includes.MergeInto(job);
        Included = includes.Files;
        IsPart = _job["name"] is null;
        _job = new FlowCalls(_job, _composition).Expand();
        if (Fault is not null) return;

        _job = AddSaved(_job, [.. saved.Where(value => !value.IsOnlyForEnv)]);
        _job = WholeRows.ToColumns(SharedHttp.HandOut(_job, _composition), _composition);
        Variables = [.. (_job["variables"]?.Fields ?? []).Select(variable => variable.Name)];
        _job = DropUnused(_job);
        if (scale is not null) _job = _job.With(
            "scale", new JobNode.Text(scale, new JobPlace("", "$.scale")));
        Json = _job.ToJson();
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
    public IReadOnlyList<(string Name, string? SecretSource)> Unused { get; private set; } = [];

    public FileSource FindSource(string name) => _composition.Sources.GetValueOrDefault(name) ?? new(name);

    /// <param name="path">A JSON path in the plain job.</param>
    public JobPlace FindPlace(string path)
    {
        if (_job is not { } node) return new JobPlace("", path);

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

    /// <summary>Takes the target, and declares the names that only the environment's files have.</summary>
    private static JobNode AddSaved(JobNode job, List<SavedValue> saved)
    {
        if (saved.Find(value => value.IsFor("target")) is { Text: not "" } target)
            job = job.With("target", new JobNode.Text(target.Text, PlaceOf(target)));
        if (saved is []) return job;

        var (names, made) = (new ValueNames(job), new SortedKeys<string>(ValueNames.ListMade(job)));
        var variables = job["variables"] ?? new JobNode.Map([], job.Place);
        foreach (var name in names.ListUsed(job).Where(
            name => !names.IsDeclared(name) && !made.Contains(name)))
        {
            if (saved.Find(value => value.IsFor(name)) is not { } given) continue;

            var place = PlaceOf(given);
            variables = variables.With(name, SecretNames.IsSecret(name)
                ? new JobNode.Map([new("secret", new JobNode.Literal("true", place))], place)
                : new JobNode.Text("", place));
        }

        return variables is JobNode.Map { Fields: [] } ? job : job.With("variables", variables);

        static JobPlace PlaceOf(SavedValue value) => new(value.File, value.Name);
    }

    /// <summary>A shared file has values for many jobs. Each job needs, and gets, only its own.</summary>
    private JobNode DropUnused(JobNode job)
    {
        if (Included is []) return job;

        var own = (job["variables"]?.Fields ?? []).Where(variable => variable.Value.Place.File == "");
        var used = new ValueNames(job).ListUsed(job.With("variables", new JobNode.Map([.. own], job.Place)));
        // Nobody knows which variables a script reads.
        if (job["workflows"]?.Items.Any(workflow => workflow["tool"]?["script"] is not null) != true)
        {
            Unused = [.. ListUnused("variables").Select(variable => (variable.Name,
                variable.Value["secret"] is null ? null : variable.Value["env"]?.Scalar))];
            job = Drop(job, "variables");
        }

        return Drop(job, "data");

        IEnumerable<NodeField> ListUnused(string block) => (job[block]?.Fields ?? [])
            .Where(field => field.Value.Place.File != "" && !used.Contains(field.Name));

        JobNode Drop(JobNode from, string block)
        {
            var unused = new SortedKeys<string>(ListUnused(block).Select(field => field.Name));
            return from.Change(block, values => values is JobNode.Map
                ? new JobNode.Map(
                    [.. values.Fields.Where(field => !unused.Contains(field.Name))], values.Place)
                : values);
        }
    }
}
