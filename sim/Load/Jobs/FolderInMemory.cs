using System.Text;
using Hyperscale.Det.Jobs.JobFile.Parts;

namespace Hyperscale.Det.Sim.Load.Jobs;

/// <summary>The files around a job, by their paths.</summary>
internal sealed class FolderInMemory(IReadOnlyDictionary<string, string> files) : IJobFolder
{
    public string? FullPath => null;

    public string JobFile => "job.json";

    public ReadOnlyMemory<byte>? ReadPart(string path, out string fault)
    {
        fault = "does not exist";
        return files.ContainsKey(path) ? ReadTemplate(path) : (ReadOnlyMemory<byte>?)null;
    }

    public byte[]? ReadTemplate(string path) =>
        files.TryGetValue(path, out var text) ? Encoding.UTF8.GetBytes(text) : null;
}
