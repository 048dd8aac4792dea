using System.Reflection;
using System.Text.Json;

namespace Hyperscale.Det.Sim.Search.Fleet;

/// <summary>The results of one process, as <c>--results</c> writes them.</summary>
/// <param name="Build">The version with its commit, and the mutant if there is one.</param>
public sealed record ResultFile(int Format, string Build, IReadOnlyList<BatchResult> Batches)
{
    public const int FormatVersion = 1;

    private static readonly JsonSerializerOptions Options = new(JsonSerializerDefaults.Web)
    {
        WriteIndented = true,
        NewLine = "\n",
        RespectNullableAnnotations = true,
        RespectRequiredConstructorParameters = true,
    };

    public static ResultFile OfThisBuild(IReadOnlyList<BatchResult> batches, string? mutant)
    {
        var build = typeof(ResultFile).Assembly
            .GetCustomAttribute<AssemblyInformationalVersionAttribute>()!.InformationalVersion;
        return new ResultFile(FormatVersion, mutant is null ? build : $"{build}, mutant {mutant}", batches);
    }

    /// <summary>Null, with a fault, if the text is no valid result.</summary>
    public static ResultFile? Read(string text, out string fault)
    {
        try
        {
            var file = text.Length == 0 ? null : JsonSerializer.Deserialize<ResultFile>(text, Options);
            fault = FaultOf(file);
            return fault.Length == 0 ? file : null;
        }
        catch (JsonException e)
        {
            fault = e.Path is null or "$"
                ? "it is not a JSON object with format, build and batches; "
                    + "name a file that run or nightly wrote with --results"
                : $"{e.Path} in line {e.LineNumber + 1} is invalid or cut off; run its seeds again";
            return null;
        }
    }

    public string Write() => JsonSerializer.Serialize(this, Options) + "\n";

    private static string FaultOf(ResultFile? file)
    {
        if (file is null or { Batches.Count: 0 }) return "it has no results; its run did not finish";
        if (file.Format != FormatVersion) return $"format is {file.Format}; this build reads {FormatVersion}";
        if (file.Batches.Any(batch => batch is null || batch.Failures.Any(failure => failure is null)))
            return "a batch or a failure is null; objects are expected";
        return file.Batches.Any(batch => batch.Seeds.Size() < 1 || batch.Planned.Size() < 1)
            ? "a range of seeds ends before it begins"
            : "";
    }
}
