using System.Diagnostics.CodeAnalysis;
using System.Text.Json;
using System.Text.Json.Serialization;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel.Wire;
using Hyperscale.Det.Results;
using Hyperscale.Det.Shell.Platform.Ports;

namespace Hyperscale.Det.Shell.Load.WorkloadPipe;

/// <summary>One line that a workload's process tells its worker: cumulative numbers while it runs, then
/// either an exit code, with the final numbers, or a fault.</summary>
internal sealed record WorkloadReport(WorkloadNumbers? Numbers, int? ExitCode, string? Fault)
{
    /// <summary>Longest line: every step with many latencies and phases, every check and every
    /// second.</summary>
    public const int LineBytesMax = 16 * 1024 * 1024;

    /// <summary>Whether it ended because its lease was over.</summary>
    public bool IsOutOfLease { get; init; }

    /// <summary>What steps that run once have extracted, as <see cref="GivenValue.Encode"/> writes it; null
    /// for any other workload.</summary>
    public byte[]? Values { get; init; }

    /// <summary>Whether it only says that the generator or the command now runs.</summary>
    public bool HasStarted { get; init; }

    /// <summary>With that: the process of the command, where the worker cannot find it.</summary>
    public int? CommandId { get; init; }

    /// <summary>Whether a process of the command got away from its supervisor.</summary>
    public bool HasLostProcess { get; init; }

    public byte[] ToLine() =>
        [.. JsonSerializer.SerializeToUtf8Bytes(this, WorkloadJson.Default.WorkloadReport), (byte)'\n'];

    /// <summary>Reads a line; false with what is wrong when no workload of ours would write it.</summary>
    public static bool TryParse(
        ReadOnlySpan<byte> line,
        [NotNullWhen(true)] out WorkloadReport? report,
        out MeasuredLoad? load,
        out string error)
    {
        (report, load, error) = (null, null, "");
        try
        {
            report = JsonSerializer.Deserialize(line, WorkloadJson.Default.WorkloadReport);
            if (report?.Numbers is not null && !report.Numbers.TryRead(out load, out error)) return false;
        }
        catch (JsonException e)
        {
            error = e.Message;
            return false;
        }

        if (report?.Fault is { } fault) report = report with { Fault = JobLimits.Clip(fault) };
        if (report is { Numbers: null, ExitCode: null, Fault: null, HasStarted: false }) report = null;
        if (report is null) error = "neither numbers nor an exit code nor a fault";
        return report is not null;
    }
}

/// <summary>What a workload has measured since its start.</summary>
internal sealed record MeasuredLoad(AttemptStats Stats)
{
    public IReadOnlyList<StepOrigin> Origins { get; init; } = [];
}

/// <summary><see cref="MeasuredLoad"/> as JSON.</summary>
/// <param name="Stats">As nodes send it, because it is large.</param>
internal sealed record WorkloadNumbers(byte[] Stats, IReadOnlyList<StepOrigin> Origins)
{
    public static WorkloadNumbers Of(MeasuredLoad load)
    {
        var writer = new FieldWriter();
        AttemptStats.Write(writer, load.Stats);
        return new WorkloadNumbers(writer.ToArray(), load.Origins);
    }

    public bool TryRead([NotNullWhen(true)] out MeasuredLoad? load, out string error)
    {
        load = null;
        var reader = new FieldReader(Stats);
        var stats = AttemptStats.Read(ref reader);
        error = reader.Fault ?? "";
        if (stats is null) return false;
        // A manager would refuse every report with these.
        if (Origins.Count > JobLimits.ScriptStepsMax || !Origins.All(origin => origin?.Fits() == true))
        {
            error = "hosts of steps that are too many or too long";
            return false;
        }

        load = new MeasuredLoad(stats) { Origins = Origins };
        return true;
    }
}

/// <summary>What an exec workload's process is told to run.</summary>
internal sealed record CommandConfig(IReadOnlyList<string> Command, IReadOnlyList<string> Environment)
{
    /// <summary>Where the command runs; null for the worker's directory.</summary>
    public string? Directory { get; init; }

    /// <summary>Who runs it; null for the worker's user.</summary>
    public ProcessUser? User { get; init; }

    /// <summary>The values in its environment that no result may have.</summary>
    public IReadOnlyList<string>? Secrets { get; init; }

    /// <summary>Null if it measures nothing.</summary>
    public ResultsConfig? Results { get; init; }
}

/// <summary>Where the results of a command come from: a load tool, or a file that the command
/// writes.</summary>
internal sealed record ResultsConfig(ToolConfig? Tool, string? File, long DurationNanoseconds);

// Generated code, so that the start of a workload pays for no reflection; defaults are kept strict, so that
// a member that is missing is an error and not a zero.
[JsonSourceGenerationOptions(
    RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true,
    DefaultIgnoreCondition = JsonIgnoreCondition.Never,
    UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow)]
[JsonSerializable(typeof(WorkloadReport))]
[JsonSerializable(typeof(HttpLoadConfig))]
[JsonSerializable(typeof(CommandConfig))]
internal sealed partial class WorkloadJson : JsonSerializerContext;
