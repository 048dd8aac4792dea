using Hyperscale.Det.Jobs;

namespace Hyperscale.Det.Load;

/// <summary>Which of a job's datacenters, and which part of the workflow there, a load belongs to. So numbers
/// are unique in the job.</summary>
/// <remarks>Number <c>i</c> of the users, iterations or rows belongs to datacenter <c>i % datacenters</c>,
/// and there to one machine. So rows can be unique without any message between workers.</remarks>
public readonly record struct LoadPlace(int Datacenter, int Datacenters, int Part, int Parts)
{
    public static readonly LoadPlace Only = new(0, 1, 0, 1);

    /// <summary>Its datacenter's part of a total; null if that makes the whole load.</summary>
    public LoadPart? OfTotal { get; internal init; }

    /// <summary>The place of a workflow that a slot runs. A part keeps its numbers when it moves.</summary>
    public static LoadPlace Of(WorkflowSpec workflow, int slot) =>
        new(workflow.LoadPart?.Index ?? slot, workflow.Datacenters, workflow.Part.Index, workflow.Part.Count)
        {
            OfTotal = workflow.LoadPart is { IsOfTotal: true } part ? part : null,
        };

    /// <summary>Of a number that is unique in the datacenter.</summary>
    public long NumberOf(long inDatacenter) =>
        OfTotal?.NumberOf(inDatacenter) ?? ((inDatacenter * Datacenters) + Datacenter);

    /// <summary>The users and arrivals of one of this load's loops.</summary>
    public LoopShare ShareOf(int loop, int loops) => new(Part + (Parts * loop), Parts * loops);
}
