namespace Hyperscale.Det.Shell.Generator.Steps;

/// <summary>The files that came with a job.</summary>
/// <param name="directory">Null if the job has none.</param>
internal sealed class WorkloadFiles(string? directory)
{
    // Nobody keeps the bytes of a data file, so this must not either.
    private readonly Dictionary<string, WeakReference<byte[]>> _read = [];

    /// <exception cref="InvalidDataException">It did not come.</exception>
    public string PathOf(string name)
    {
        var path = Path.Combine(directory ?? "", name);
        return directory is not null && File.Exists(path)
            ? path
            : throw new InvalidDataException($"the file {name} did not come with the job");
    }

    /// <summary>All steps and loops get the same bytes.</summary>
    /// <exception cref="InvalidDataException">It did not come.</exception>
    public byte[] Read(string name)
    {
        if (_read.TryGetValue(name, out var known) && known.TryGetTarget(out var bytes)) return bytes;
        _read[name] = new WeakReference<byte[]>(bytes = File.ReadAllBytes(PathOf(name)));
        return bytes;
    }
}
