using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Jobs.JobFile.Parts;

/// <summary>What the stages that put a job together have found.</summary>
internal sealed class Composition(IJobFolder folder)
{
    public IJobFolder Folder => folder;

    /// <summary>The first one. Later stages would only report what follows from it.</summary>
    public PlacedFault? Fault { get; private set; }

    /// <summary>The files that are not under their name in the job's folder.</summary>
    public SortedMap<string, FileSource> Sources { get; } = [];

    public void Fail(JobNode at, string message) => Fault ??= new PlacedFault(at.Place, message);
}

/// <param name="Message">The rest of a sentence about that place.</param>
public sealed record PlacedFault(JobPlace Place, string Message);

/// <summary>Where the command finds a file that travels with the job.</summary>
/// <param name="Path">From the job's folder.</param>
public sealed record FileSource(string Path)
{
    /// <summary>Null if the file travels as it is.</summary>
    public WholeRowsOrder? Rows { get; init; }
}
