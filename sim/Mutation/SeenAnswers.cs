using System.Text.Json;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Wire;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Protocol.Codec;
using Hyperscale.Det.Results;
using Hyperscale.Det.Results.Reports.Json;
using Hyperscale.Det.Sim.Checkers;
using Hyperscale.Det.Sim.Cluster;
using Hyperscale.Det.Sim.Engine;
using Hyperscale.Det.Sim.Load.Runs;
using Hyperscale.Det.Sim.Search.Profiles;
using Hyperscale.Det.Sim.Search.Runs;

namespace Hyperscale.Det.Sim.Mutation;

/// <summary>Hashes what the users of a run see, to tell the mutants that change it.</summary>
internal sealed class SeenAnswers() : Checker("seen-answers", CheckerViews.None)
{
    private readonly FieldWriter _writer = new();
    private readonly SortedMap<string, string> _ends = [];
    private Fingerprint _answers;

    public override bool IsRule => false;

    /// <summary>Of every answer and report.</summary>
    public ulong Answers => _answers.Value;

    /// <summary>Of how and where each job has ended. Other times alone do not change it.</summary>
    public ulong Ends => Rng.HashText(string.Join('\n', _ends));

    /// <summary>A small world has no users.</summary>
    public WorldResult Watch(IWorldPlan plan) => plan switch
    {
        ClusterPlan cluster => PlanRunner.Run(cluster.Plan, checkers: [.. AllCheckers.Create(), this]),
        LoadCasePlan load => LoadRunner.Run(load.Case, onEnded: AddReport),
        _ => plan.Run(),
    };

    public override void OnAnswer(
        SimHost host, ClientRequest request, ClientResponse response, Instant askedAt)
    {
        _writer.Clear();
        MessageCodec.Encode(new Message.ClientAnswer(0, response), _writer);
        _answers.Add(_writer.Written);
        if (response is ClientResponse.Status { Job: { IsTerminal: true } job }) AddReport(job);
    }

    private void AddReport(JobStatus job)
    {
        var report = ReportJson.Of(job);
        _answers.Add(JsonSerializer.Serialize(report));
        _ends[job.Spec.Name] = string.Join(
            ' ',
            report.Conclusion,
            string.Join(',', report.Datacenters.Select(one => one.Name)),
            report.Repeats.Sum(one => one.Attempts));
    }
}
