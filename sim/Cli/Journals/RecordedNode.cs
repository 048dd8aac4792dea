using System.Text.Json;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Nodes.Gate;
using Hyperscale.Det.Nodes.Journals;
using Hyperscale.Det.Nodes.Manager;
using Hyperscale.Det.Nodes.Worker;
using Hyperscale.Det.Protocol;

namespace Hyperscale.Det.Sim.Cli.Journals;

/// <summary>Creates the node of a journal, as its process did.</summary>
internal static class RecordedNode
{
    private static readonly JsonSerializerOptions Options = new()
    {
        RespectNullableAnnotations = true,
        RespectRequiredConstructorParameters = true,
    };

    /// <summary>Null, with a fault, if this build cannot use the settings.</summary>
    public static INode? Create(JournalEntry.Opened opened, out string fault)
    {
        var (_, id, role, datacenter, topology, config) = opened;
        fault = "";
        try
        {
            return role switch
            {
                NodeRole.Gate => new GateNode(id, topology, Read<GateConfig>(config)),
                NodeRole.Manager => new ManagerNode(id, datacenter, topology, Read<ManagerConfig>(config)),
                _ => new WorkerNode(id, datacenter, topology, Read<WorkerConfig>(config)),
            };
        }
        catch (Exception e) when (e is JsonException or InvariantViolationException or ArgumentException)
        {
            fault = $"the settings of {id} do not fit this build ({e.Message})";
            return null;
        }
    }

    private static T Read<T>(string json) =>
        JsonSerializer.Deserialize<T>(json, Options) ?? throw new JsonException("they are null");
}
