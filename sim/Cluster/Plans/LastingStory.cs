using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Sim.Cluster.Plans;

/// <summary>A situation that needs a certain job and a certain fault. Chance alone makes it too rarely.
/// </summary>
/// <param name="Fields">Replace those of the drawn jobs; <c>null</c> removes one.</param>
internal sealed record LastingStory(string Fields, Func<LastingStrikes, List<PlannedFault>> Faults)
{
    private const string InBoth = "'datacenters':{'shares':{'dc-a':'50%','dc-b':'50%'}},'bestEffort':null";

    private static readonly Duration Second = Duration.FromSeconds(1);

    // A part moves several times.
    private static readonly LastingStory RollingRestart = new(
        "{'datacenters':{'count':2,'onLoss':'move'},'bestEffort':null}",
        strikes => strikes.RestartWorkersInTurn(Second * 16));

    private static readonly LastingStory CancelInSilence = new(
        $"{{{InBoth},'after':[{{'url':'${{TARGET}}/reset'}}]}}", strikes => strikes.Silence(Second * 14))
    {
        CancelAt = Second * 20,
    };

    private static readonly LastingStory NoPlaceToStart = new(
        $"{{{InBoth},'maxWait':'40s'}}", strikes => strikes.Silence(Second * 14))
    {
        SubmitAt = Second * 40,
    };

    private static readonly LastingStory LeadersCutOff =
        new("{}", strikes => strikes.CutOffFirstManagers(Second * 14));

    public Duration SubmitAt { get; init; } = Second * 8;

    public Duration? CancelAt { get; init; }

    /// <summary>Null for most seeds.</summary>
    public static LastingStory? Of(ulong seed)
    {
        var rng = Rng.Stream(seed, "story");
        return rng.Chance(1, 4)
            ? rng.Pick([RollingRestart, CancelInSilence, NoPlaceToStart, LeadersCutOff])
            : null;
    }
}
