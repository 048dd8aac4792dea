namespace Hyperscale.Det.Jobs.JobFile.Parts;

/// <summary>The files around a job file. Paths begin at its folder, and can lead out of it.</summary>
public interface IJobFolder
{
    /// <summary>Null if it has none.</summary>
    string? FullPath { get; }

    /// <summary>The path of the job file itself.</summary>
    string JobFile { get; }

    /// <summary>An included file as JSON; null with the rest of a sentence about it.</summary>
    ReadOnlyMemory<byte>? ReadPart(string path, out string fault);

    /// <summary>Null if it cannot be read, or is larger than a job.</summary>
    byte[]? ReadTemplate(string path);
}
