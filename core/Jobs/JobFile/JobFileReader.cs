using Hyperscale.Det.Foundations.Files;
using Hyperscale.Det.Jobs.JobFile.Json;

namespace Hyperscale.Det.Jobs.JobFile;

/// <summary>Reads the <c>files</c> of a job, and gives each workflow those that it uses.</summary>
internal static class JobFileReader
{
    /// <summary>The files that are described. A name alone asks the command that submits the job to describe
    /// it: so an exec workflow gets files that no other field names.</summary>
    public static IReadOnlyList<JobFileRef> Read(JsonValue list)
    {
        var files = new List<JobFileRef>();
        foreach (var item in list.Items("names of files"))
        {
            if (!item.IsObject) JobValues.FileName(item);
            else if (Described(item) is not { } file) continue;
            else if (files.Exists(known => known.Name == file.Name))
                item.Fault($"repeats {FoundText.Quoted(file.Name)}; list each file once");
            else files.Add(file);
        }

        var bytes = files.Sum(file => file.Bytes);
        if (bytes > FileLimits.JobBytesMax)
            list.Fault($"have {bytes} bytes together; at most {FileLimits.JobBytesMax} are allowed");
        return files;
    }

    /// <summary>Gives http workflows the files that their steps name, and all others every file.</summary>
    public static IReadOnlyList<WorkflowSpec> Give(
        IReadOnlyList<WorkflowSpec> workflows, IReadOnlyList<JobFileRef> files)
    {
        if (files.Count == 0) return workflows;
        return
        [
            .. workflows.Select(workflow => workflow with
            {
                Files = workflow.Kind == WorkflowKind.Http
                    ? [.. files.Where(file => workflow.Scenario?.Files.Contains(file.Name) == true)]
                    : files,
            }),
        ];
    }

    private static JobFileRef? Described(JsonValue item)
    {
        var fields = item.Fields()!;
        var name = fields.Require("name") is { } at ? JobValues.PathBelow(at) : null;
        var digits = fields.Require("sha256");
        var sha256 = digits?.Trimmed()?.ToLowerInvariant();
        if (sha256 is not null && !FileId.IsSha256(sha256)) digits?.Refuse("64 hexadecimal digits");
        var file = fields.Plain(new JobFileRef(name ?? "", sha256 ?? "", 0));
        return name is null || sha256 is null ? null : file;
    }
}
