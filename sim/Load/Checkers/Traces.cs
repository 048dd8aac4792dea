using System.Text.RegularExpressions;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results;
using Hyperscale.Det.Sim.Load.Interpreter;
using Hyperscale.Det.Sim.Load.Jobs;
using Hyperscale.Det.Sim.Load.Log;

namespace Hyperscale.Det.Sim.Load.Checkers;

/// <summary>The job's share of runs is traced. Each such run has one trace id of its own, and each request a
/// span. The report names only ids that a target has got.</summary>
internal sealed partial class Traces : ILoadChecker
{
    private const string Header = "traceparent";

    public string Name => "traces";

    public long Judged { get; private set; }

    public string? Check(LoadOutcome outcome) => Interpretation.Of(outcome).Job.Workflows
        .SelectMany(workflow => FaultsOf(outcome, workflow)).FirstOrDefault();

    private static string? IdOf(LoggedRequest line) => line.Request.Header(Header)?.Split('-')[1];

    private IEnumerable<string> FaultsOf(LoadOutcome outcome, WorkflowScript workflow)
    {
        var all = outcome.Log.Where(line => outcome.Generators[line.Generator].Workflow == workflow.Name)
            .ToLookup(line => workflow.Json["http"]?["trace"] is not null
                && !workflow.SetupNames.Contains(UserLog.StepOf(line)));
        if (all[false].Any(line => IdOf(line) is not null))
            yield return $"workflow '{workflow.Name}' traces a request that belongs to no traced run";
        if (all[true].ToList() is not [_, ..] lines) yield break;
        Judged += lines.Count;
        var headers = lines.Select(line => line.Request.Header(Header)).OfType<string>().ToList();
        if (headers.Find(header => !Parent().IsMatch(header)) is { } malformed)
            yield return $"'{malformed}' is no traceparent";
        // A request that the server has not taken is sent again as it is.
        if (headers.Distinct().Count() < headers.Count && outcome.Report.Totals.Stats.Traffic?.Resent == 0
            && workflow.Json["warmUp"] is null && outcome.IsLossless)
            yield return $"workflow '{workflow.Name}' sends one span id twice";
        var stats = outcome.Report.Workflows.Single(row => row.Workflow == workflow.Name).Stats;
        var ofReport = outcome.IsLossless ? OfReport(stats, lines) : [];
        foreach (var fault in OfRuns(workflow, lines).Concat(ofReport))
            yield return $"workflow '{workflow.Name}': {fault}";
    }

    private static IEnumerable<string> OfRuns(WorkflowScript workflow, List<LoggedRequest> lines)
    {
        if (!workflow.NamesUsers) yield break;
        var runs = lines.GroupBy(line => (line.Request.Header(JobHeaders.User), UserLog.RunOf(line)))
            .Select(run => run.Select(IdOf).Distinct().ToList()).ToList();
        if (runs.Exists(ids => ids.Count > 1)) yield return "the requests of one run have different traces";
        var traced = runs.Select(ids => ids[0]).OfType<string>().ToList();
        if (traced.Distinct().Count() < traced.Count) yield return "two runs have the same trace id";
        var share = (double)Texts.Number(((string)workflow.Json["http"]!["trace"]!)[..^1])! / 100;
        // Six standard deviations, and the first run.
        var (mean, room) = (runs.Count * share, 6 * Math.Sqrt(runs.Count * share * (1 - share)));
        if (Math.Abs(traced.Count - mean) > room + (share < 1 ? 3 : 0))
            yield return $"{traced.Count} of {runs.Count} runs are traced, and not {share:0%}";
    }

    private static IEnumerable<string> OfReport(AttemptStats stats, List<LoggedRequest> lines)
    {
        var sent = lines.Select(line => (UserLog.StepOf(line), IdOf(line))).ToHashSet();
        var told = stats.Slowest.Select(one => (one.Step, Id: (string?)one.TraceId))
            .Concat(stats.Failures.Select(one => (one.Step, Id: one.TraceId)));
        foreach (var (step, id) in told.Where(one => one.Id is not null))
            if (!sent.Contains((step, id)) && !sent.Contains(("", id)))
                yield return $"the report has the trace {id} for step '{step}', and no target has got it";
        // If every request is traced, the slowest one is that of the whole workflow.
        if (sent.Any(one => one.Item2 is null) || stats.Latency.Count == 0
            || lines.Exists(line => line.Request.Header("Upgrade") is not null)) yield break;
        var slowest = stats.Slowest is [var first, ..] ? first.Latency : Duration.Zero;
        if (slowest.Nanoseconds < stats.Succeeded.Max.Nanoseconds * 0.99)
            yield return $"the slowest traced request took {slowest}, but one took {stats.Succeeded.Max}";
    }

    [GeneratedRegex("^00-(?!0{32})[0-9a-f]{32}-(?!0{16})[0-9a-f]{16}-01$")]
    private static partial Regex Parent();
}
