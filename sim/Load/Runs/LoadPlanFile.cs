using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using Hyperscale.Det.Sim.Engine;
using Hyperscale.Det.Sim.Load.Jobs;
using Hyperscale.Det.Sim.Load.Log;

namespace Hyperscale.Det.Sim.Load.Runs;

/// <summary>The plan of a load as JSON. The job file in it is JSON too, so a person can edit it.</summary>
internal sealed record LoadPlanFile(int Format, string Profile, ILoadCase Case)
{
    public const string ProfileName = "load";

    private const int FormatVersion = 1;

    private static readonly JsonSerializerOptions Options = new(PlanJson.Options)
    {
        Converters = { new JobConverter() },
    };

    private static readonly JsonSerializerOptions OneLine = new(Options) { WriteIndented = false };

    public static string Write(ILoadCase one) =>
        JsonSerializer.Serialize(new LoadPlanFile(FormatVersion, ProfileName, one), Options) + "\n";

    /// <summary>A part of a plan in one line, as it is in the file.</summary>
    public static string Line<T>(T part) => JsonSerializer.Serialize(part, OneLine);

    /// <summary>The settings of a part that differ from the usual ones, in one line.</summary>
    public static string Changes<T>(T usual, T part)
    {
        var settings = JsonSerializer.SerializeToNode(part, Options)!.AsObject();
        foreach (var (name, value) in JsonSerializer.SerializeToNode(usual, Options)!.AsObject())
            if (JsonNode.DeepEquals(value, settings[name])) settings.Remove(name);
        return Line(settings);
    }

    /// <summary>Null, with a fault, if it is invalid.</summary>
    public static ILoadCase? Read(string text, out string fault)
    {
        try
        {
            var file = JsonSerializer.Deserialize<LoadPlanFile>(text, Options)!;
            fault = file.Format == FormatVersion
                ? ""
                : $"format is {file.Format}; this build reads {FormatVersion}";
            return fault == "" ? file.Case : null;
        }
        catch (JsonException e)
        {
            fault = $"{e.Path}: {e.Message}";
            return null;
        }
        catch (NotSupportedException e)
        {
            fault = $"the case needs its kind as the first field: {e.Message}";
            return null;
        }
    }

    private sealed record WrittenJob(JsonObject Text, IReadOnlyDictionary<string, string> Files);

    private sealed class JobConverter : JsonConverter<LoadJob>
    {
        public override LoadJob Read(ref Utf8JsonReader reader, Type type, JsonSerializerOptions options)
        {
            var job = JsonSerializer.Deserialize<WrittenJob>(ref reader, options)!;
            return new LoadJob(JobWriter.Text(job.Text), job.Files);
        }

        public override void Write(Utf8JsonWriter writer, LoadJob value, JsonSerializerOptions options) =>
            JsonSerializer.Serialize(
                writer, new WrittenJob(JsonNode.Parse(value.Text)!.AsObject(), value.Files), options);
    }
}
