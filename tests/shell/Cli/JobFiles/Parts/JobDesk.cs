using System.Text.Json.Nodes;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Shell.Cli.JobFiles;

namespace Hyperscale.Det.Tests.Shell.Cli.JobFiles.Parts;

/// <summary>A folder in which a test writes the files of jobs.</summary>
internal sealed class JobDesk : IDisposable
{
    /// <summary>The start of a job, up to its steps.</summary>
    public const string Start =
        "name: j\nworkflows:\n- { name: w, kind: http, vus: 1, iterations: 1, steps: ";

    private readonly string _folder = Directory.CreateTempSubdirectory("job-parts-").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    public string PathOf(string name) => Path.GetFullPath(name, _folder);

    /// <returns>Its path.</returns>
    public string Write(string name, string text)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(PathOf(name))!);
        File.WriteAllText(PathOf(name), text);
        return PathOf(name);
    }

    /// <summary>The job that a gate would get. It must have neither faults nor notes.</summary>
    public JsonNode Compose(string job, JobChanges? changes = null)
    {
        var (file, messages) = Check(job, changes);
        Assert.Empty(messages);
        return JsonNode.Parse(file.Bytes.Span)!;
    }

    public (LocalJob File, List<string> Messages) Check(string job, JobChanges? changes = null)
    {
        var file = LocalJob.Load(Write("job.yaml", job), changes ?? new());
        var (faults, notes) = (new List<JobFault>(), new List<JobNote>());
        file.Check(null, faults, notes);
        var messages = faults.Select(fault => file.Told(fault.Path, fault.Message))
            .Concat(notes.Select(note => file.Told(note.Path, note.Message)));
        var start = _folder + Path.DirectorySeparatorChar;
        return (file, [.. messages.Select(message => message.Replace(start, "", StringComparison.Ordinal))]);
    }

    public static void AssertIs(string json, JsonNode? actual) =>
        Assert.Equal(JsonNode.Parse(json)!.ToJsonString(), actual?.ToJsonString());
}
