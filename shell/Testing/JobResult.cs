namespace Hyperscale.Det.Testing;

/// <summary>The result of an ended job.</summary>
public sealed class JobResult
{
    private readonly string _text;
    private readonly Func<string, CancellationToken, Task> _write;

    internal JobResult(string text, Func<string, CancellationToken, Task> write) =>
        (_text, _write) = (text, write);

    /// <summary>The job's id.</summary>
    public string Id { get; internal init; } = "";

    /// <summary>The job's name.</summary>
    public string Name { get; internal init; } = "";

    /// <summary>Whether the job passed.</summary>
    public Conclusion Conclusion { get; internal init; }

    /// <summary>Each threshold, and each number that is worse than the baseline.</summary>
    public IReadOnlyList<ThresholdResult> Thresholds { get; internal init; } = [];

    /// <summary>All workflows and datacenters together.</summary>
    public LoadNumbers Totals { get; internal init; } = null!;

    /// <summary>Each workflow, by its name.</summary>
    public IReadOnlyDictionary<string, WorkflowResult> Workflows { get; internal init; } = null!;

    /// <summary>Each datacenter, by its name.</summary>
    public IReadOnlyDictionary<string, LoadNumbers> Datacenters { get; internal init; } = null!;

    /// <summary>What you must know to read the numbers right.</summary>
    public IReadOnlyList<string> Notes { get; internal init; } = [];

    /// <summary>Why a job that passed may prove little, such as another job on its target. With
    /// <see cref="LoadTest"/>, also likely mistakes in the job, such as a threshold that can hardly fail.
    /// </summary>
    public IReadOnlyList<string> Warnings { get; internal init; } = [];

    /// <summary>The path of the HTML report that <see cref="LoadTest"/> wrote; else null.</summary>
    public string? HtmlReport { get; internal init; }

    /// <summary>The same for the JSON report. It has every number, and can be a baseline.</summary>
    public string? JsonReport { get; internal init; }

    /// <summary>Fails a test unless the job passed.</summary>
    /// <exception cref="JobNotPassedException">It has another conclusion.</exception>
    public void ThrowUnlessPassed()
    {
        if (Conclusion != Conclusion.Passed) throw new JobNotPassedException(this);
    }

    /// <summary>Writes a report to a file.</summary>
    /// <param name="path">Ends with .html, .json, .csv, .xml (JUnit) or .md.</param>
    public Task WriteReportAsync(string path, CancellationToken cancellationToken = default) =>
        _write(path, cancellationToken);

    /// <summary>The result as a terminal shows it.</summary>
    public override string ToString() => _text;
}

/// <summary>How a job ended. The values are the exit codes of the command line.</summary>
public enum Conclusion
{
    /// <summary>It completed, and every threshold holds.</summary>
    Passed = 0,

    /// <summary>A part of it could not run to its end.</summary>
    Failed = 3,

    /// <summary>Someone cancelled it.</summary>
    Cancelled = 4,

    /// <summary>It crossed a threshold, or is worse than its baseline.</summary>
    ThresholdCrossed = 6,

    /// <summary>Too much of its load was not sent or is unknown.</summary>
    Inconclusive = 7,
}

/// <summary>Whether a threshold holds.</summary>
public sealed class ThresholdResult
{
    internal ThresholdResult() { }

    /// <summary>The condition, with the workflow, step or check that it judges.</summary>
    public string Text { get; internal init; } = "";

    /// <summary>What was measured, in the unit of the metric; null if nothing was.</summary>
    public double? Value { get; internal init; }

    /// <summary>Whether the condition holds.</summary>
    public bool Passed { get; internal init; }
}

/// <summary>One workflow, over all datacenters.</summary>
public sealed class WorkflowResult
{
    internal WorkflowResult() { }

    /// <summary>All its steps together.</summary>
    public LoadNumbers Totals { get; internal init; } = null!;

    /// <summary>Each step, by its name.</summary>
    public IReadOnlyDictionary<string, LoadNumbers> Steps { get; internal init; } = null!;

    /// <summary>Each timed group, and each page with its assets. A pass counts like one request.</summary>
    public IReadOnlyDictionary<string, LoadNumbers> Groups { get; internal init; } = null!;
}
