using Hyperscale.Det.Foundations.Files;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Shell.Cli.Terminal;

namespace Hyperscale.Det.Shell.Cli.JobFiles.Import;

/// <summary>The files of a converted job: those that a command names, and bodies that need a file.</summary>
/// <param name="current">The folder in which curl would look for files.</param>
/// <param name="jobFile">Null if the job is only printed.</param>
internal sealed class JobFolder(string current, string? jobFile)
{
    private readonly string _folder =
        Path.GetDirectoryName(Path.Combine(current, jobFile ?? "job")) ?? current;

    private readonly Dictionary<string, string> _pathsByName = [];
    private readonly Dictionary<string, byte[]> _bodies = [];

    public bool CanWrite => jobFile is not null;

    /// <summary>The last part of a path, also of one from Windows.</summary>
    public static string BaseName(string path) => path[(path.LastIndexOfAny(['/', '\\']) + 1)..];

    /// <summary>Whether a job can call a file so.</summary>
    public static bool IsName(string name) =>
        JobFileName.Of(name) == name && name == name.Trim() && RawText.IsText(name)
        && !name.Contains("${", StringComparison.Ordinal);

    /// <summary>What a file holds; null if it cannot be read, or is too large for a job.</summary>
    public byte[]? Read(string path)
    {
        try
        {
            if (Find(path) is not { } file) return null;
            var length = (file.ResolveLinkTarget(returnFinalTarget: true) as FileInfo ?? file).Length;
            // Pipes and devices have no length, and reading them may never end.
            return length > FileLimits.BytesMax ? null : length == 0 ? [] : File.ReadAllBytes(file.FullName);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    /// <summary>What the job calls a file.</summary>
    /// <param name="isThere">Whether the job finds the file under this name.</param>
    public string NameOf(string path, out bool isThere)
    {
        var below = Find(path) is { } file
            ? Path.GetRelativePath(_folder, file.FullName).Replace(Path.DirectorySeparatorChar, '/')
            : "";
        isThere = IsName(below) && _pathsByName.GetValueOrDefault(below, path) is var other
            && Find(other)?.FullName == Find(path)?.FullName;
        var last = IsName(BaseName(path)) ? BaseName(path) : "upload.bin";
        var name = isThere ? below : last;
        // Two files of one name, from different folders.
        for (var i = 2; !isThere && _pathsByName.GetValueOrDefault(name, path) != path; i++)
            name = $"{i}/{last}";
        _pathsByName.TryAdd(name, path);
        return name;
    }

    /// <summary>Keeps a body for <see cref="Write"/>, and returns the name of its file.</summary>
    public string Add(byte[] body)
    {
        var job = Path.GetFileNameWithoutExtension(jobFile) is { } own && IsName(own) ? own : "job";
        var name = Enumerable.Range(1, int.MaxValue).Select(number => $"{job}-body-{number}.bin")
            .First(free => !_bodies.ContainsKey(free) && !Path.Exists(Path.Combine(_folder, free)));
        _bodies.Add(name, body);
        return name;
    }

    /// <exception cref="CliException">A file cannot be written.</exception>
    public void Write()
    {
        foreach (var (name, body) in _bodies)
        {
            try
            {
                using var stream = new FileStream(Path.Combine(_folder, name), FileMode.CreateNew);
                stream.Write(body);
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException)
            {
                throw new CliException(ExitCode.Usage, $"{name}: cannot be written: {e.Message}");
            }
        }
    }

    private FileInfo? Find(string path) =>
        Array.Find([Path.Combine(current, path), Path.Combine(_folder, path)], File.Exists) is { } found
            ? new FileInfo(found)
            : null;
}
