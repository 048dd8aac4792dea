using System.Text.Json;
using System.Text.Json.Serialization;
using Hyperscale.Det.Nodes;

namespace Hyperscale.Det.Shell.Io.Journals;

/// <summary>Writes the settings of a node for its journal.</summary>
[JsonSourceGenerationOptions(
    IgnoreReadOnlyProperties = true, GenerationMode = JsonSourceGenerationMode.Metadata)]
[JsonSerializable(typeof(GateConfig))]
[JsonSerializable(typeof(ManagerConfig))]
[JsonSerializable(typeof(WorkerConfig))]
internal sealed partial class JournalJson : JsonSerializerContext
{
    public static string Of(object config) => JsonSerializer.Serialize(config, config.GetType(), Default);
}
