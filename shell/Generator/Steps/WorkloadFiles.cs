namespace Hyperscale.Det.Shell.Generator.Steps;

/// <summary>The files that came with a job.</summary>
/// <param name="directory">Null if the job has none.</param>
internal sealed class WorkloadFiles(string? directory)
{
    /// <exception cref="InvalidDataException">It did not come.</exception>
    public string PathOf(string name)
    {
        var path = Path.Combine(directory ?? "", name);
        return directory is not null && File.Exists(path)
            ? path
            : throw new InvalidDataException($"the file {name} did not come with the job");
    }

    /// <exception cref="InvalidDataException">It did not come.</exception>
    public byte[] Read(string name) => File.ReadAllBytes(PathOf(name));
}
