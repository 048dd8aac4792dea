using Hyperscale.Det.Jobs.Scenarios;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Load.Meters;
using Hyperscale.Det.Results;

namespace Hyperscale.Det.Load.Previews;

/// <summary>Runs one <see cref="LoadMachine"/> in virtual time against a target that answers everything well.
/// </summary>
internal sealed class MadeUpHost
{
    private static readonly Instant Start = new(1);

    private readonly SharedLoad _load;
    private readonly LoadMachine _machine;
    private readonly Outbox<LoadEffect> _effects = new();
    private readonly IReadOnlyList<Duration> _latencies;
    private readonly Func<Duration, double> _weightAt;

    // By when their responses come.
    private readonly UserQueue<IRequester> _waiting = new();
    private readonly RequestTiming _timing = new();
    private Instant _now = Start;

    /// <param name="latencies">By step.</param>
    /// <param name="weightAt">For how many a user stands, at a time since the start.</param>
    public MadeUpHost(SharedLoad load, IReadOnlyList<Duration> latencies, Func<Duration, double> weightAt)
    {
        (_load, _latencies, _weightAt) = (load, latencies, weightAt);
        _machine = new LoadMachine(load, 0, 1, new ResponseParts(), _effects);
    }

    /// <summary>How many ticks the machine has had.</summary>
    public long Ticks { get; private set; }

    /// <summary>How long the load has run.</summary>
    public Duration Ran => _now - Start;

    /// <summary>The most users that were in a run or a setup at once.</summary>
    public int UsersMax { get; private set; }

    /// <summary>Runs the load to its end; false if that needs more ticks.</summary>
    public bool TryRun(LoadSeries series, long ticksMax)
    {
        _machine.Begin(Start, wall: null);
        while (Ticks++ < ticksMax)
        {
            while (_waiting.KeyMin <= _now.Nanoseconds) Respond(_waiting.Take());
            _machine.Tick(_now, default);
            foreach (var effect in _effects) Send(effect, series);
            _effects.Clear();
            if (_machine.IsOver && _waiting.Count == 0)
            {
                _machine.End(_now);
                return true;
            }

            var next = Instant.Later(_now, Instant.Sooner(_machine.NextDeadline, new(_waiting.KeyMin)));
            if (next == _now) continue;
            UsersMax = Math.Max(UsersMax, _machine.BusyUsers);
            series.AddUsers(_machine.BusyUsers * _weightAt(Ran), Ran, next - Start);
            _now = next;
        }

        return false;
    }

    public AttemptStats Stats() => _load.Sum([_machine.Numbers(_now)]);

    private void Send(LoadEffect effect, LoadSeries series)
    {
        if (effect.Action == LoadAction.Show) return;
        Invariant.Holds(effect.Action is LoadAction.Send or LoadAction.SendAsNewVisitor);
        series.AddRequest(effect.Requester.Step, Ran, _weightAt(Ran));
        _waiting.Add(effect.Requester, (_now + _latencies[effect.Requester.Step]).Nanoseconds);
    }

    private void Respond(IRequester user)
    {
        var response = new Response(200, 0, _latencies[user.Step], _now);
        user.OnResponse(
            response, new ResponseView(200, default, default, response.Latency), default, _timing);
    }
}
