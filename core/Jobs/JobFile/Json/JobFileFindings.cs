using Hyperscale.Det.Jobs.Scenarios.Bodies;

namespace Hyperscale.Det.Jobs.JobFile.Json;

/// <summary>Faults and notes of a job file, at most <see cref="JobLimits.FaultsMax"/>.</summary>
internal sealed class JobFileFindings(
    List<JobFault> faults,
    List<JobNote> notes,
    List<JobFileUse>? files = null,
    List<JobUrlUse>? urls = null)
{
    private readonly int _before = faults.Count;
    private int _notes;

    /// <summary>Whether a node has accepted the job before. Then it is decoded, and not judged.</summary>
    public bool IsStored { get; init; }

    public ClientWords Words { get; init; } = ClientWords.CommandLine;

    /// <summary>Checks JSON paths and CSS selectors; null to take them as they are.</summary>
    public IResponseQueries? Queries { get; init; }

    /// <summary>The job's values, once they are read.</summary>
    public JobValues? Values { get; set; }

    /// <summary>Whether a text has used <c>${TARGET}</c>, and there is no URL for it.</summary>
    public bool LacksTarget { get; set; }

    public UnfilledTexts Unfilled { get; } = new();

    public bool HasFaults => faults.Count > _before;

    /// <summary>Whether further faults are dropped.</summary>
    public bool IsFull => faults.Count - _before >= JobLimits.FaultsMax;

    /// <summary>Keeps where the job names a file first.</summary>
    public void UseFile(string name, string path)
    {
        if (files?.TrueForAll(known => known.Name != name) == true) files.Add(new JobFileUse(name, path));
    }

    /// <summary>Keeps where the job sends load.</summary>
    public void UseUrl(string url, string path) => urls?.Add(new JobUrlUse(url, path));

    /// <summary>The job breaks a rule. No rule holds for a stored job, so go on to read the value.</summary>
    public void Fault(string path, string message)
    {
        if (!IsStored) Unreadable(path, message);
    }

    /// <summary>No release has ever accepted the value, so it is a fault in a stored job too.</summary>
    public void Unreadable(string path, string message)
    {
        if (IsFull) return;
        var isLast = faults.Count - _before == JobLimits.FaultsMax - 1;
        faults.Add(isLast
            ? new JobFault("$", $"has more faults than the {JobLimits.FaultsMax - 1} listed")
            : new JobFault(path, message));
    }

    public void Note(string path, string message)
    {
        if (_notes++ < JobLimits.FaultsMax) notes.Add(new JobNote(path, message));
    }
}
