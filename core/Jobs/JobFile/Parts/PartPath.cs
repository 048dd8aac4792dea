namespace Hyperscale.Det.Jobs.JobFile.Parts;

/// <summary>Paths from the job's folder.</summary>
internal static class PartPath
{
    private const string Up = "..";

    /// <summary>Null for a full path outside of the job's folder.</summary>
    /// <param name="file">The file that names it.</param>
    public static string? Resolve(string written, string file, string? jobFolder)
    {
        var path = written.Trim().Replace('\\', '/');
        var start = $"{jobFolder?.Replace('\\', '/').TrimEnd('/')}/";
        if (jobFolder is not null && path.StartsWith(start, StringComparison.Ordinal))
            (path, file) = (path[start.Length..], "");
        if (path is ['/', ..] or [_, ':', ..]) return null;

        var parts = new List<string>();
        foreach (var part in file.Split('/').SkipLast(1).Concat(path.Split('/')))
        {
            if (part == Up && parts is [.., not Up]) parts.RemoveAt(parts.Count - 1);
            else if (part is not ("" or ".")) parts.Add(part);
        }

        return string.Join('/', parts);
    }

    /// <summary>Its name on the workers, where all files are below one folder.</summary>
    public static string NameOnWorkers(string path) =>
        string.Join('/', path.Split('/').Select(part => part == Up ? "_up" : part));
}
