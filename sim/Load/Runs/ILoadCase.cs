using System.Text.Json.Serialization;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Sim.Load.Log;

namespace Hyperscale.Det.Sim.Load.Runs;

/// <summary>What a seed tries: one run of any job, or a trial of verdicts against a known target.</summary>
[JsonPolymorphic(TypeDiscriminatorPropertyName = "kind")]
[JsonDerivedType(typeof(SingleRun), "run")]
[JsonDerivedType(typeof(BrowserRun), "browser")]
[JsonDerivedType(typeof(StrayTrial), "stray")]
[JsonDerivedType(typeof(WorseTarget), "worseTarget")]
[JsonDerivedType(typeof(GapTrial), "gap")]
[JsonDerivedType(typeof(TwinTrial), "twin")]
[JsonDerivedType(typeof(ShareTrial), "share")]
[JsonDerivedType(typeof(ToolTwinTrial), "toolTwin")]
[JsonDerivedType(typeof(LimitTrial), "limit")]
[JsonDerivedType(typeof(BaselineTrial), "baseline")]
[JsonDerivedType(typeof(StageTrial), "stage")]
[JsonDerivedType(typeof(HeartbeatTrial), "heartbeat")]
internal interface ILoadCase
{
    ulong Seed { get; }

    LoadJob Job { get; }

    // Any 120 seeds in a row have each kind.
    static ILoadCase Draw(ulong seed) => (seed % 40) switch
    {
        3 or 13 => WorseTarget.Draw(seed, Rng.Stream(seed, "trial")),
        33 => ShareTrial.Draw(seed, Rng.Stream(seed, "trial")),
        23 => GapTrial.Draw(seed, Rng.Stream(seed, "trial")),
        1 or 11 or 21 or 31 => TwinTrial.Draw(seed, Rng.Stream(seed, "trial")),
        24 or 28 => TwinTrial.DrawAtWeakSpot(seed, Rng.Stream(seed, "trial")),
        2 or 22 => ToolTwinTrial.Draw(seed, Rng.Stream(seed, "trial")),
        6 when seed % 120 == 46 => LimitTrial.DrawWithExports(seed, Rng.Stream(seed, "trial")),
        6 => LimitTrial.Draw(seed, Rng.Stream(seed, "trial")),
        9 or 29 => BaselineTrial.Draw(seed, Rng.Stream(seed, "trial")),
        15 or 26 or 32 or 34 => BrowserRun.Draw(seed),
        4 when seed % 120 != 4 => StageTrial.Draw(seed, Rng.Stream(seed, "trial")),
        36 when seed % 120 == 76 => HeartbeatTrial.Draw(seed, Rng.Stream(seed, "trial")),
        20 => StrayTrial.Draw(seed),
        _ => SingleRun.Draw(seed),
    };

    /// <summary>What the job meets, for a person.</summary>
    IEnumerable<string> Troubles();

    /// <exception cref="Sim.Engine.CheckFailedException">A rule is broken.</exception>
    void Run(LoadRunner runner);

    /// <summary>Cases that differ from it by one simplification, the largest first.</summary>
    IEnumerable<ILoadCase> Smaller() => [];
}
