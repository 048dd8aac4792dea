using Hyperscale.Det.Jobs;
using Hyperscale.Det.Jobs.Scenarios;
using Hyperscale.Det.Results;
using Hyperscale.Det.Shell.Load.WorkloadPipe;

namespace Hyperscale.Det.Shell.Load.Generator;

/// <summary>Follows the one iteration through a job's <c>before</c> or <c>after</c> steps: what they extract,
/// and which of them fails.</summary>
public sealed class BeforeAfterIteration(ScenarioSpec scenario)
{
    private readonly IReadOnlyList<string> _names = [.. GivenValue.NamesIn(scenario)];
    private string? _failure;

    /// <summary>What the steps have extracted so far. A value of a skipped step is empty.</summary>
    public IReadOnlyList<GivenValue> Values
    {
        get => Volatile.Read(ref field) ?? [.. _names.Select(name => new GivenValue(name, ""))];
        private set => Volatile.Write(ref field, value);
    }

    /// <summary>Null for an ordinary load.</summary>
    internal static BeforeAfterIteration? Of(HttpLoadConfig config) =>
        config.Workflow is { IsOnce: true, Scenario: { } scenario }
            ? new BeforeAfterIteration(scenario)
            : null;

    public void Take(SeenRequest seen)
    {
        if (seen.Error is { } error) _failure ??= $"step '{scenario.Steps[seen.Step].Name}': {error}";
        Values =
            [.. Values.Select(known => seen.Taken.LastOrDefault(one => one.Name == known.Name) ?? known)];
    }

    /// <summary>The request and its response without the values that were extracted so far.</summary>
    public SeenRequest Masked(SeenRequest seen) => Mask().Of(seen, int.MaxValue);

    /// <summary>The numbers without the extracted values in their samples of failures.</summary>
    internal MeasuredLoad Masked(MeasuredLoad load)
    {
        var mask = Mask();
        var samples = load.Stats.Failures.Select(sample => (sample with
        {
            Request = mask.Of(sample.Request),
            RequestHeaders = mask.Of(sample.RequestHeaders),
            Headers = mask.Of(sample.Headers),
            Body = mask.Of(sample.Body),
            Expected = sample.Expected is { } expected ? mask.Of(expected) : null,
            Actual = sample.Actual is { } actual ? mask.Of(actual) : null,
        }).Clipped());
        return load with { Stats = load.Stats with { Failures = FailureSample.Merge([.. samples], []) } };
    }

    /// <summary>Why the iteration has failed; null if it has not.</summary>
    /// <param name="stats">Its numbers at its end. They also have errors that belong to no step.</param>
    public string? FaultOf(AttemptStats stats)
    {
        if ((_failure ?? (stats.ErrorKinds is [var first, ..] ? first.Kind : null)) is { } failure)
            return failure;
        var bytes = GivenValue.Encode(Values).Length;
        return bytes > GivenValue.BytesMax
            ? $"the extracted values take {bytes} bytes; at most {GivenValue.BytesMax} are allowed"
            : null;
    }

    /// <summary>The last report, with the values or with the reason why there are none.</summary>
    internal WorkloadReport Conclude(WorkloadReport report, AttemptStats stats) =>
        report.ExitCode != 0 ? report
        : FaultOf(stats) is { } fault ? report with { ExitCode = 1, Fault = fault }
        : report with { Values = GivenValue.Encode(Values) };

    private SecretMask Mask() => new(JobSecrets.In(GivenValue.Fill(scenario, Values)));
}
