using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Sim.Cluster.Plans;

/// <summary>A situation that needs a certain job and a certain fault. Chance alone makes it too rarely.
/// </summary>
/// <param name="Fields">Replace those of the drawn jobs; <c>null</c> removes one.</param>
internal sealed record LastingStory(string Fields, Func<LastingStrikes, List<PlannedFault>> Faults)
{
    private const string Stays = "'datacenters':{'shares':{'dc-a':'50%','dc-b':'50%'}},'bestEffort':null";
    private const string Moves = "'datacenters':{'count':2,'onLoss':'move'},'bestEffort':null";
    private const string Prefers =
        "'datacenters':{'count':1,'preferred':['dc-a'],'onLoss':'move'},'bestEffort':null,'maxWait':null";

    private const string Load = "'kind':'http','rate':4,'http':{'url':'${TARGET}/'}";

    private static readonly Duration Second = Duration.FromSeconds(1);
    private static readonly Duration Early = Second * 16;

    private static readonly LastingStory[] All =
    [
        // A part moves several times.
        new(Moves, strikes => strikes.RestartWorkersInTurn(Early)),
        new($"{Moves},'workflows':[{{'name':'w',{Load},'duration':'90s','iterations':200}}]",
            strikes => strikes.RestartWorkersInTurn(Early)),
        // A load goes on in its datacenter several times.
        new(Stays, strikes => strikes.RestartWorkersTwice(Early)),
        // A datacenter still works, but is too small.
        new($"{Moves},'workflows':[{{'name':'w',{Load},'duration':'60s','cores':2}}]",
            strikes => strikes.LoseFirstWorker(Early)) { HasOneLargeWorker = true },
        new(Stays + ",'after':[{'url':'${TARGET}/reset'}]", strikes => strikes.Silence(Early))
        {
            CancelAt = Second * 22,
        },
        new(Stays + ",'maxWait':'40s'", strikes => strikes.Silence(Early)) { SubmitAt = Second * 40 },
        new(Stays, strikes => strikes.CutOffFirstLeaders(Early)) { HasThreeManagers = true },
        // A datacenter is back at once, and has lost more workflows than there are retries.
        new($"{Moves},'retryBudget':2,'workflows':[{Minute("a")},{Minute("b")},{Minute("c")}]",
            strikes => strikes.RestartDatacenter(Early)),
        // A datacenter is still heard, but can do no work.
        new(Prefers, strikes => strikes.Deafen(Early)) { SubmitAt = Second * 18 },
        new(Prefers, strikes => strikes.LoseQuorum(Early)) { HasThreeManagers = true },
        new(Prefers, strikes => strikes.DeafenFirstWorker(Early)) { HasThreeManagers = true },
    ];

    public Duration SubmitAt { get; init; } = Second * 8;

    public Duration? CancelAt { get; init; }

    public bool HasThreeManagers { get; init; }

    /// <summary>Whether each datacenter has small workers beside its first one.</summary>
    public bool HasOneLargeWorker { get; init; }

    /// <summary>Every third seed has one. They take turns, so that a few seeds have them all.</summary>
    public static LastingStory? Of(ulong seed) => seed % 3 == 0 ? All[seed / 3 % (ulong)All.Length] : null;

    private static string Minute(string name) => $"{{'name':'{name}',{Load},'duration':'60s'}}";
}
