using Hyperscale.Det.Shell.Cli.Terminal;

namespace Hyperscale.Det.Shell.Cli.JobFiles;

/// <summary>A folder that has each file of a job under its name, as a worker's has. It is that of the job
/// file, unless a file comes from elsewhere.</summary>
internal sealed class GatheredFiles : IDisposable
{
    private readonly DirectoryInfo? _temporary;

    /// <exception cref="CliException">A file cannot be copied.</exception>
    public GatheredFiles(LocalJob job)
    {
        Folder = Path.GetDirectoryName(Path.GetFullPath(job.Name))!;
        if (job.Files.All(
            file => file.Made is null && file.Path == Path.Combine(Folder, file.Description.Name)))
            return;

        try
        {
            _temporary = Directory.CreateTempSubdirectory("hyperscale-try-");
            Folder = _temporary.FullName;
            foreach (var file in job.Files)
            {
                var copy = new FileInfo(Path.Combine(Folder, file.Description.Name));
                copy.Directory!.Create();
                File.WriteAllBytes(copy.FullName, file.Read());
            }
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            Dispose();
            throw new CliException(
                ExitCode.Usage, $"cannot copy the job's files to a temporary folder: {e.Message}");
        }
    }

    public string Folder { get; }

    public void Dispose() => _temporary?.Delete(recursive: true);
}
