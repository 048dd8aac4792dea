using Hyperscale.Det.Jobs.JobFile.Json;

namespace Hyperscale.Det.Jobs.JobFile.Parts;

/// <summary>Merges a job with the files that it includes. Each is taken once, before the file that names it.
/// </summary>
internal sealed class Includes(Composition composition)
{
    public const int FilesMax = 64;

    private readonly List<string> _open = [composition.Folder.JobFile];
    private readonly List<string> _taken = [];
    private readonly List<JobNode> _parts = [];
    private int _bytes;

    public IReadOnlyList<string> Files => _taken;

    public JobNode MergeInto(JobNode job)
    {
        Add(job);
        return _parts.Aggregate((earlier, later) => Overlay.Merge(earlier, later, MergeField));
    }

    private static JobNode MergeField(string name, JobNode earlier, JobNode later) => (earlier, later) switch
    {
        _ when name == "http" => Overlay.MergeHttp(earlier, later),
        _ when name is "variables" or "data" or "flows" => Overlay.Merge(earlier, later),
        (JobNode.List, JobNode.List) => new JobNode.List([.. earlier.Items, .. later.Items], later.Place),
        _ => later,
    };

    private void Add(JobNode part)
    {
        if (part["include"] is { } named)
            foreach (var file in named is JobNode.List ? named.Items : [named]) Include(file);
        _parts.Add(part.With("include", null));
    }

    private void Include(JobNode named)
    {
        if (composition.Fault is not null) return;

        var folder = composition.Folder;
        var path = named is JobNode.Text text
            ? PartPath.Resolve(text.Value, named.Place.File, folder.FullPath)
            : null;
        if (path is null or "")
            composition.Fail(named, "is no path from this file's folder; write one such as parts/login.yaml");
        else if (_open.IndexOf(path) is >= 0 and var first)
            composition.Fail(named, $"makes a cycle: {DescribeCycle(_open.Skip(first).Append(path))}");
        else if (_taken.Contains(path)) return;
        else if (_taken.Count == FilesMax)
            composition.Fail(named, $"is one file too many; a job includes at most {FilesMax}");
        else if (Read(named, path) is { } part)
        {
            _taken.Add(path);
            _open.Add(path);
            Add(part);
            _open.RemoveAt(_open.Count - 1);
        }
    }

    private JobNode? Read(JobNode named, string path)
    {
        var json = composition.Folder.ReadPart(path, out var fault);
        _bytes += json?.Length ?? 0;
        if (_bytes > JobLimits.SpecBytesMax)
            (json, fault) = (null, $"makes the included files larger than {JobLimits.SpecBytesMax} bytes");

        var part = json is { } bytes ? JobNode.Parse(bytes, path, out fault) : null;
        if (part is JobNode.Map) return part;

        if (part is not null) fault = "has no fields of a job; put steps under flows, with a name";
        composition.Fail(named, $"names {FoundText.Quoted(path)}, which {fault}");
        return null;
    }

    public static string DescribeCycle(IEnumerable<string> names) =>
        $"{string.Join(" -> ", names.Select(name => FoundText.Shown(name)))}; remove one of these links";
}
