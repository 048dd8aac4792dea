using System.Runtime.CompilerServices;
using System.Text.Json.Nodes;
using Hyperscale.Det.Sim.Load.Jobs;
using Hyperscale.Det.Sim.Load.Log;

namespace Hyperscale.Det.Sim.Load.Interpreter;

/// <summary>What a job file, read by the manual, says about the log of its targets.</summary>
/// <remarks>This folder shares no code with the product, so that it cannot share its mistakes. It does not
/// judge: requests that fail before they are made, a step's own Host header, iterations that a falling stage
/// cuts off, the turns of accounts in workflows with WebSockets, logins after three failed first iterations,
/// the spread of random think times and matches, and a message that is late behind a full socket.</remarks>
internal sealed class Interpretation
{
    // Two checkers ask about each run.
    private static readonly ConditionalWeakTable<LoadOutcome, Interpretation> Known = [];

    private readonly Dictionary<(string Workflow, string Step), Tally> _tallies = [];

    private Interpretation(LoadOutcome outcome)
    {
        (Job, IsLossless) = (new JobScript(outcome.Job), outcome.IsLossless);
        var knowsGiven = true;
        var logs = outcome.Log.GroupBy(request => request.Generator)
            .OrderBy(log => outcome.Generators[log.Key].Workflow != "before");
        foreach (var log in logs)
        {
            var timing = new Timing(outcome, log.Key);
            var workflow = Job.Workflows.Single(workflow => workflow.Name == timing.Life.Workflow);
            // Without names, each request stands for itself.
            var users = workflow.NamesUsers || workflow.IsOnce
                ? log.GroupBy(request => request.Request.Header(JobHeaders.User))
                    .Select(user => user.ToList())
                : log.Select(request => new List<LoggedRequest> { request });
            if (!knowsGiven) Unjudged.Add(workflow.Name);
            else foreach (var requests in users) knowsGiven &= Walk(new UserLog(workflow, timing, requests));
        }
    }

    public JobScript Job { get; }

    public bool IsLossless { get; }

    /// <summary>What <c>before</c> has extracted.</summary>
    public Dictionary<string, string> Given { get; } = [];

    /// <summary>The names of those that were strings of JSON.</summary>
    public HashSet<string> GivenStrings { get; } = [];

    /// <summary>At most one for each user.</summary>
    public List<(string Text, bool IsAboutValue)> Disagreements { get; } = [];

    public List<Draw> Draws { get; } = [];

    public List<Pick> Picks { get; } = [];

    public List<WalkedIteration> Runs { get; } = [];

    /// <summary>The steps of runs that may follow redirects.</summary>
    public List<Timed> Redirected { get; } = [];

    /// <summary>The workflows whose counts are unknown.</summary>
    public HashSet<string> Unjudged { get; } = [];

    /// <summary>How many requests and messages were compared.</summary>
    public long Judged { get; set; }

    /// <summary>The generators in which a setup has failed, or the interpreter has lost track of a user.
    /// </summary>
    public HashSet<Timing> Unsteady { get; } = [];

    public static Interpretation Of(LoadOutcome outcome) => Known.GetValue(outcome, key => new(key));

    public Tally TallyOf(WorkflowScript workflow, string step)
    {
        _tallies.TryAdd((workflow.Name, step), new Tally());
        return _tallies[(workflow.Name, step)];
    }

    public void Doubt(UserLog user)
    {
        var workflow = user.Workflow;
        Unsteady.Add(user.Timing);
        // Steps that only send messages have no line of their own in the log.
        foreach (var step in WorkflowScript.Flat([.. workflow.Setup, .. workflow.Steps]))
            if (step["webSocket"] is JsonObject socket && socket["url"] is null)
                TallyOf(workflow, WorkflowScript.NameOf(step)).Unjudged += int.MaxValue;
    }

    /// <returns>False if the values of <c>before</c> stay unknown.</returns>
    private bool Walk(UserLog user)
    {
        var (walk, life) = (new UserWalk(user, this), user.Timing.Life);
        try
        {
            var flow = walk.Walk();
            if (life.Workflow != "before") return true;
            foreach (var (name, values) in walk.Values.Extracted) Given[name] = values[0];
            GivenStrings.UnionWith(walk.Values.Strings);
            return flow != Flow.Doubtful;
        }
        catch (DisagreementException disagreement)
        {
            var request = user.Last;
            Disagreements.Add((
                $"workflow '{life.Workflow}', generator {request.Generator}, user {walk.Values.Drawn["vu"]}, "
                    + $"run {user.Run}, at step '{UserLog.StepOf(request)}' of {request.Sent}: "
                    + disagreement.Message,
                disagreement.IsAboutValue));
            Unjudged.Add(life.Workflow);
            Unsteady.Add(user.Timing);
            return life.Workflow != "before";
        }
    }
}
