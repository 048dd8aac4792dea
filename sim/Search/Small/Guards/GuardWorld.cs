using Hyperscale.Det.Decisions.ResourceGuards;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Sim.Search.Small.Guards;

/// <summary>One workload after another under its guard. The moves change what it wants to use, and
/// <see cref="GuardTruth"/> judges what the guard does about that.</summary>
internal sealed class GuardWorld : SmallWorld
{
    public static readonly string[] Counted =
    [
        GuardTruth.FairKill, GuardTruth.KillsInTime, GuardTruth.HoldsCpu, GuardTruth.FairThrottle,
        GuardTruth.KillFollows, GuardTruth.TrueUse, GuardTruth.TrueCause,
    ];

    // In percent of the budget.
    private static readonly int[] Levels = [5, 30, 50, 78, 92, 98, 112, 150, 400];

    private readonly ResourceConfig _config;
    private readonly ResourceLimits _limits;
    private readonly Outbox<GuardEffect> _effects = new();
    private readonly bool _hasGroups;
    private readonly List<TreeReading> _readings = [];
    private ResourceGuard _guard = null!;
    private GuardedWorkload _workload = null!;
    private GuardTruth _truth = null!;
    private Instant _now;

    public GuardWorld(ulong seed, Rules rules)
        : base(rules)
    {
        var rng = Rng.Stream(seed, "settings");
        _config = ResourceConfig.Default with
        {
            SampleInterval = Duration.FromMilliseconds(rng.Pick([200, 500, 1000])),
            GracePeriod = Duration.FromSeconds(rng.Pick([1, 5, 5])),
        };
        _limits = new ResourceLimits(rng.Pick([100, 800]), rng.Pick([200L << 20, 16L << 30]), 1000);
        Begin(rng);
        _hasGroups = rng.Chance(2, 3);
        Offer("a sample", 60, _ => Sample(1));
        Offer("many samples", 20, dice => Sample(dice.Between(3, 30)));
        Offer("a sample is lost", 4, _ => Pass());
        Offer("another workload", 1, Replace);
        Offer("an old sample comes", 4, () => _readings.Count > 0, dice => Deliver(dice.Pick(_readings)));
        Offer("the kernel kills a process", 1, () => _hasGroups, _ =>
        {
            _workload.HasHitLimit = true;
            Sample(1);
        });
        Offer("the worker must stop", 4, dice =>
        {
            var until = _now + Duration.FromMilliseconds(dice.Between(1, 7000));
            _truth.OnHastened(until);
            Step(new GuardInput.Hasten(until));
        });
        foreach (var dimension in Enum.GetValues<GuardDimension>())
        {
            Offer($"{dimension} changes", 5, dice => Want(dimension, dice.Pick(Levels)));
            Offer($"{dimension} falls", 6, _ => Want(dimension, Levels[1]));
        }
    }

    public override int Length => 100;

    public override string Settings =>
        $"{_limits}; a sample every {_config.SampleInterval}, a grace period of {_config.GracePeriod}";

    public override Instant Now => _now;

    public override void Finish()
    {
        foreach (var dimension in Enum.GetValues<GuardDimension>()) Want(dimension, Levels[1]);
        Sample(GuardTruth.CalmSamples(_config));
    }

    public override void AddTo(ref Fingerprint fingerprint) => _guard.AddTo(ref fingerprint);

    private void Replace(Rng rng)
    {
        var plain = new TreeEnd(_workload.Reading.CpuNanoseconds + rng.Below(100_000_000));
        var evicted = plain with { Eviction = new TreeSize(_workload.Reading.MemoryBytes, 1) };
        var end = rng.Pick<TreeEnd?>([null, plain, plain with { KilledAtLimit = 1 }, evicted]);
        Step(new GuardInput.Exited(end));
        _truth.OnExited(end, _guard);
        Begin(rng);
    }

    private void Begin(Rng rng)
    {
        _readings.Clear();
        _workload = new GuardedWorkload(_limits)
        {
            GeneratesLoad = rng.Chance(1, 2),
            Obeys = rng.Chance(3, 4),
            Pauses = rng.Chance(1, 2),
            IgnoresTerm = rng.Chance(1, 2),
        };
        Rules.Trace?.Write($"    {_workload} begins\n");
        _guard = new ResourceGuard(_limits, _config, _now, _workload.GeneratesLoad);
        _truth = new GuardTruth(_workload, _config, Rules);
    }

    private void Want(GuardDimension dimension, int percent)
    {
        Rules.Trace?.Write($"    it wants {percent}%\n");
        _workload.Wanted[(int)dimension] = percent;
    }

    private void Sample(long count)
    {
        for (; count > 0; count--)
        {
            Pass();
            _readings.Add(_workload.Read(_hasGroups, _now));
            _truth.OnSampled(_now);
            Deliver(_readings[^1]);
        }
    }

    private void Deliver(TreeReading reading)
    {
        Step(new GuardInput.Sampled(reading, MemoryTotalBytes: 0));
        _truth.Judge(_guard, _now);
    }

    private void Pass()
    {
        if (_workload.HasEnded) Replace(Rng.Stream((ulong)_now.Nanoseconds, "next workload"));
        var end = _now + _config.SampleInterval;
        while (_guard.NextDeadline <= end)
        {
            _now = _guard.NextDeadline;
            Step(new GuardInput.Tick());
        }

        _now = end;
        _workload.Run(_config.SampleInterval);
    }

    private void Step(GuardInput input)
    {
        _effects.Clear();
        _guard.Step(input, _now, _effects);
        _guard.CheckInvariants();
        foreach (var effect in _effects)
        {
            Rules.Trace?.Write($"    {_now} {effect}\n");
            _truth.OnEffect(effect, _guard, _now);
            _workload.Take(effect);
        }
    }
}
