using Hyperscale.Det.Shell.Load.Generator.Sockets;

namespace Hyperscale.Det.Shell.Load.Generator.Steps;

/// <summary>The files that came with a job.</summary>
/// <param name="directory">Null if the job has none.</param>
internal sealed class WorkloadFiles(ILoadHost host, string? directory)
{
    // Nobody keeps the bytes of a data file, so this must not either.
    private readonly Dictionary<string, WeakReference<byte[]>> _read = [];

    /// <exception cref="InvalidDataException">It did not come.</exception>
    public string PathOf(string name)
    {
        var path = Path.Combine(directory ?? "", name);
        return directory is not null && File.Exists(path) ? path : throw Missing(name);
    }

    /// <summary>All steps and loops get the same bytes.</summary>
    /// <exception cref="InvalidDataException">It did not come.</exception>
    public byte[] Read(string name)
    {
        if (_read.TryGetValue(name, out var known) && known.TryGetTarget(out var bytes)) return bytes;
        bytes = host.ReadFile(directory, name) ?? throw Missing(name);
        _read[name] = new WeakReference<byte[]>(bytes);
        return bytes;
    }

    private static InvalidDataException Missing(string name) =>
        new($"the file {name} did not come with the job");
}
