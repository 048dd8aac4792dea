using System.Text;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Jobs.JobFile;
using Hyperscale.Det.Jobs.Scenarios;
using Hyperscale.Det.Jobs.Scenarios.Formulas;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Load;
using Hyperscale.Det.Load.Meters;
using Hyperscale.Det.Results;
using Hyperscale.Det.Tests.Core.Jobs;

namespace Hyperscale.Det.Tests.Core.Load;

/// <summary>Runs the machines of one worker in virtual time. Times are milliseconds since the start.
/// </summary>
internal sealed class ScriptedHost
{
    private static readonly Instant Start = Instant.Zero + Duration.FromSeconds(100);

    private readonly SharedLoad _load;
    private readonly LoadMachine[] _machines;
    private readonly Outbox<LoadEffect> _effects = new();
    private readonly PriorityQueue<Action, (Instant, int)> _responses = new();
    private Instant _now = Start;

    /// <param name="workflow">The fields of a workflow of kind http, as in a job file.</param>
    /// <param name="rows">Of the data <c>a</c>, whose column <c>id</c> counts from 0.</param>
    public ScriptedHost(string workflow, int loops = 1, int rows = 1)
    {
        var spec = Read(workflow).Workflows[0];
        var config = LoadConfig.Of(spec, new ScenarioProgram(spec.ToScenario()), LoadPlace.Only);
        _load = new SharedLoad(config, _ => Rows(rows));
        _machines =
            [.. Enumerable.Range(0, loops).Select(i => new LoadMachine(_load, i, loops, new(), _effects))];
        foreach (var machine in _machines) machine.Begin(Start, new WallTime(0));
    }

    /// <summary>Status and latency for a step and a time. Status 0 refuses the request.</summary>
    public Func<int, long, (int Status, int Latency)> Target { get; init; } = (_, _) => (200, 10);

    /// <summary>How long each tick takes. With it, the host also says that it reads in time.</summary>
    public Duration? TickCost { get; init; }

    /// <summary>Why it refuses requests.</summary>
    public string Limit { get; init; } = "not sent: no socket";

    /// <summary>Acts for a WebSocket whose step has sent its messages.</summary>
    public Action<LoadUser, Instant>? OnTalk { get; init; }

    /// <summary>When each request left, and its URL.</summary>
    public List<(long At, string Url)> Sent { get; } = [];

    public int Shown { get; private set; }

    public long Now => (_now - Start).Milliseconds;

    public static JobSpec Read(string workflow, string job = "")
    {
        var data = workflow.Contains("${a.id}", StringComparison.Ordinal)
            ? """ "data": { "a": { "file": "a.csv", "pick": "unique" } }, """
            : "";
        var text = $$"""
            { "name": "j", {{data}}{{job}} "workflows": [{ "name": "w", "kind": "http", {{workflow}} }] }
            """;
        var faults = new List<JobFault>();
        var target = TestJob.TargetFor(text, "http://t.test");
        var spec = JobSpecReader.Read(Encoding.UTF8.GetBytes(text), target, faults, [], []);
        Assert.True(spec is not null, string.Join('\n', faults));
        return spec;
    }

    public static TypedValue[][] Rows(int count) =>
        [.. Enumerable.Range(0, count).Select(i => new TypedValue[] { $"{i}" })];

    /// <summary>The host gives no tick for so long.</summary>
    public ScriptedHost Stall(int milliseconds)
    {
        _now += Duration.FromMilliseconds(milliseconds);
        return this;
    }

    public ScriptedHost Hold(bool isHeld)
    {
        foreach (var machine in _machines) machine.Hold(isHeld, _now);
        return this;
    }

    /// <summary>Runs until a time, or until the load has ended.</summary>
    public ScriptedHost Until(long milliseconds)
    {
        var until = Start + Duration.FromMilliseconds(milliseconds);
        while (_now < until)
        {
            while (_responses.TryPeek(out _, out var due) && due.Item1 <= _now) _responses.Dequeue()();
            foreach (var machine in _machines) machine.Tick(_now, default);
            for (var i = 0; i < _effects.Count; i++) Perform(_effects[i]);
            _effects.Clear();
            if (TickCost is not null) _machines[0].OnLag(Duration.Zero);
            _now += TickCost ?? Duration.Zero;
            var response = _responses.TryPeek(out _, out var first) ? first.Item1 : Instant.Never;
            if (response == Instant.Never && _machines.All(machine => machine.IsOver)) break;
            var next = Instant.Sooner(response, _machines.Min(machine => machine.NextDeadline));
            _now = Instant.Later(_now, Instant.Sooner(until, next));
        }

        return this;
    }

    public AttemptStats Run()
    {
        Until(1_000_000);
        foreach (var machine in _machines) machine.End(_now);
        return _load.Sum([.. _machines.Select(machine => machine.Numbers(_now))]);
    }

    private void Perform(LoadEffect effect)
    {
        var user = effect.User;
        if (effect.Action == LoadAction.Show)
        {
            Shown++;
            return;
        }

        if (effect.Action == LoadAction.Talk) OnTalk!(user, _now);
        else if (effect.Action == LoadAction.CloseWebSocket) user.OnWebSocketClosed(_now);
        else Send(effect.Requester);
    }

    private void Send(IRequester user)
    {
        var (status, milliseconds) = Target(user.Step, Now);
        if (status == 0)
        {
            user.OnRefused(Limit, _now);
            return;
        }

        Sent.Add((Now, _load.Program.Steps[user.Step].Request.Url.Fill(user.Values)));
        var latency = Duration.FromMilliseconds(milliseconds);
        var response = new Response(status, 2, latency, _now + latency);
        _responses.Enqueue(Deliver, (response.At, Sent.Count));

        void Deliver()
        {
            var timing = new RequestTiming();
            timing.Got(status, bodyBytes: 0);
            user.OnTimed(timing, isOpen: false);
            if (OnTalk is not null) user.User.OnHandshake(response, null);
            else user.OnResponse(response, new(status, default, default, latency), default, timing);
        }
    }
}
