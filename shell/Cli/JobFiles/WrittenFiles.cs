using Hyperscale.Det.Jobs;
using Hyperscale.Det.Jobs.JobFile.Json;
using Hyperscale.Det.Jobs.JobFile.Parts;

namespace Hyperscale.Det.Shell.Cli.JobFiles;

/// <summary>The files that make up a job on the disk. It finds their lines for messages.</summary>
/// <param name="file">The job file, as the user has named it.</param>
/// <param name="json">Of that file.</param>
internal sealed class WrittenFiles(string file, string folder, ReadOnlyMemory<byte> json) : IJobFolder
{
    private readonly Dictionary<string, ReadOnlyMemory<byte>> _parts = new() { [""] = json };

    public string FullPath { get; } = Path.GetFullPath(folder);

    public string JobFile => Path.GetFileName(file);

    /// <summary>Null with the rest of a sentence about the file.</summary>
    public static byte[]? Read(string path, out string fault)
    {
        fault = "";
        try
        {
            if (Directory.Exists(path)) fault = "is a folder; name a file in it";
            else if (new FileInfo(path).Length is > JobLimits.SpecBytesMax and var length)
                fault = $"is too large: {length} bytes; at most {JobLimits.SpecBytesMax} are allowed";
            else return File.ReadAllBytes(path);
        }
        catch (Exception e) when (e is FileNotFoundException or DirectoryNotFoundException)
        {
            fault = "does not exist";
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or ArgumentException)
        {
            fault = $"cannot be read: {e.Message}";
        }

        return null;
    }

    public ReadOnlyMemory<byte>? ReadPart(string path, out string fault)
    {
        if (Read(Path.Combine(FullPath, path), out fault) is not { } saved) return null;

        var text = JobText.Of(path, saved);
        if (text.Fault is null) return _parts[path] = text.Json;

        fault = text.Fault;
        return null;
    }

    public byte[]? ReadTemplate(string path) => Read(Path.Combine(FullPath, path), out _);

    /// <summary>The file as the user would name it.</summary>
    public string NameOf(JobPlace place) =>
        place.File == "" ? file
        : !_parts.ContainsKey(place.File) ? place.File
        : Path.IsPathRooted(file) ? Path.GetFullPath(place.File, FullPath)
        : Path.GetRelativePath(".", Path.Combine(FullPath, place.File));

    /// <summary>Null also for a job that a program has built, which has only one.</summary>
    public int? FindLine(JobPlace place) =>
        _parts.TryGetValue(place.File, out var part) && part.Span.Contains((byte)'\n')
            ? JsonLines.LineOf(part, place.Path)
            : null;

    /// <summary>A message with the file, the JSON path and the line that it is about.</summary>
    public string Describe(JobPlace place, string message)
    {
        var lines = new List<string>();
        if (FindLine(place) is { } own) lines.Add($"line {own}");
        for (var call = place.Caller; call is not null; call = call.Caller)
            lines.Add($"called in {NameOf(call)}{(FindLine(call) is { } line ? $", line {line}" : "")}");
        var where = lines is [] ? "" : $" ({string.Join("; ", lines)})";
        return $"{NameOf(place)}: {place.Path}: {message}{where}";
    }
}
