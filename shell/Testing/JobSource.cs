namespace Hyperscale.Det.Testing;

/// <summary>A job in a file, in a string, or built as a <see cref="Job"/>.</summary>
public sealed class JobSource
{
    private JobSource(string path, string? text) => (Path, Text) = (System.IO.Path.GetFullPath(path), text);

    /// <summary>Of the job's file. With <see cref="Text"/>, of the folder with the files that it uses.
    /// </summary>
    internal string Path { get; }

    internal string? Text { get; }

    /// <summary>Takes the job as it is now. The files that it uses are in the current folder.</summary>
    public static implicit operator JobSource(Job job) => FromText(job.ToString());

    /// <summary>A job file in YAML or JSON. The files that it uses lie beside it.</summary>
    public static JobSource FromFile(string path) => new(path, null);

    /// <summary>The text of a job file, in YAML or JSON.</summary>
    /// <param name="folder">Has the files that the job uses.</param>
    public static JobSource FromText(string text, string folder = ".") =>
        new(folder, text ?? throw new ArgumentNullException(nameof(text)));
}
