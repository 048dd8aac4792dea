using Hyperscale.Det.Decisions.ResourceGuards;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Sim.Search.Monitors;

namespace Hyperscale.Det.Sim.Search.Small.Guards;

/// <summary>The table "When a guard acts" of core's page on resources, by the true use of a workload.
/// </summary>
internal sealed class GuardTruth(GuardedWorkload workload, ResourceConfig config, Rules rules)
{
    public const string FairKill = "fair-kill";
    public const string KillsInTime = "kills-in-time";
    public const string HoldsCpu = "holds-cpu";
    public const string FairThrottle = "fair-throttle";
    public const string KillFollows = "sigkill-follows";
    public const string TrueUse = "true-use";
    public const string TrueCause = "true-cause";

    private const int Cpu = (int)GuardDimension.Cpu;

    private static readonly Duration KillAfter = Duration.FromSeconds(5);

    private readonly List<Sample> _samples = [];
    private Instant _terminatedAt = Instant.Never;
    private Instant _killAt = Instant.Never;
    private GuardDimension? _cause;
    private long _cpuNanoseconds;
    private long _peak;

    /// <summary>After so many, the filter has forgotten any earlier use.</summary>
    public static int CalmSamples(ResourceConfig config) =>
        (int)(2 * config.GracePeriod.Nanoseconds / config.SampleInterval.Nanoseconds) + 20;

    public void OnSampled(Instant now)
    {
        if (_terminatedAt != Instant.Never) return;
        // CPU is read as the mean since the last sample.
        var isExact = _samples.Count == 0 || now - _samples[^1].At <= config.SampleInterval;
        _samples.Add(
            new Sample(now, [.. workload.Used], [.. workload.Wanted], isExact, workload.TakeCpuWants()));
        _cpuNanoseconds = workload.Reading.CpuNanoseconds;
        _peak = Math.Max(_peak, workload.Reading.MemoryBytes);
    }

    /// <summary>That only shortens a kill that has begun.</summary>
    public void OnHastened(Instant until)
    {
        if (_cause is not null) _killAt = Instant.Sooner(_killAt, until);
    }

    public void OnExited(TreeEnd? end, ResourceGuard guard)
    {
        if (end is { KilledAtLimit: > 0 } or { Eviction: not null }) _cause ??= GuardDimension.Memory;
        rules.Require(
            TrueCause, guard.Evidence?.Violation == _cause,
            () => $"the report names '{guard.Evidence?.Violation}' as the cause; right is '{_cause}'");
        rules.Require(KillFollows, guard.NextDeadline == Instant.Never, () => "signals outlast the workload");
        if (end is null) return;
        rules.Require(
            TrueUse, guard.CpuMilliseconds == end.Value.CpuNanoseconds / 1_000_000,
            () => $"it says {guard.CpuMilliseconds} ms after {end}");
    }

    public void OnEffect(GuardEffect effect, ResourceGuard guard, Instant now)
    {
        if (effect is GuardEffect.Terminate) JudgeKill(guard.Evidence!.Violation, _terminatedAt = now);
        if (effect is GuardEffect.Kill && !workload.HasEnded)
            rules.Require(
                KillFollows, now == _killAt,
                () => $"SIGKILL comes {now - _terminatedAt} after SIGTERM");
        if (effect is GuardEffect.Throttle && workload.Throttle is null)
            rules.Require(
                FairThrottle, WasOver(Cpu) || (!workload.GeneratesLoad && (WasOver(1) || WasOver(2))),
                () => $"{workload} is throttled: {Lately}");
        if (effect is GuardEffect.HoldRamp { IsHeld: true })
            rules.Require(FairThrottle, WasOver(1) || WasOver(2), () => $"its ramp is held: {Lately}");
    }

    public void Judge(ResourceGuard guard, Instant now)
    {
        if (_terminatedAt != Instant.Never)
        {
            rules.Require(
                KillFollows, workload.HasEnded || now <= _killAt,
                () => $"no SIGKILL has followed the SIGTERM of {_terminatedAt}");
            return;
        }

        rules.Require(KillsInTime, !workload.HasHitLimit, () => "it lives on after a kill by the kernel");
        rules.Require(
            TrueUse, (guard.CpuMilliseconds, guard.PeakMemoryBytes) == (_cpuNanoseconds / 1_000_000, _peak),
            () => $"it says {guard.CpuMilliseconds} ms and {guard.PeakMemoryBytes} bytes");
        JudgeExcess(now);
        JudgeDueThrottle();
        if (!AllOfLast(CalmSamples(config), one => one.Wanted.Max() <= 50 && one.CpuWants.Most <= 50)) return;
        rules.Require(
            FairThrottle, workload is { Throttle: null, IsRampHeld: false } && guard.Level == GuardLevel.None,
            () => $"it is still held or warned: {Lately}");
    }

    private string Lately => string.Join(
        ", ", _samples.TakeLast(12).Select(one => $"{one.Used[0]:0}/{one.Used[1]:0}/{one.Used[2]:0}%"));

    private void JudgeExcess(Instant now)
    {
        var grace = (int)(config.GracePeriod.Nanoseconds / config.SampleInterval.Nanoseconds);
        for (var dimension = 1; dimension <= 2; dimension++)
        {
            var of = dimension;
            if (_samples[^1].Used[of] > 100)
                rules.Require(
                    KillsInTime, !AllOfLast(grace + 4, one => one.Used[of] > 110),
                    () => $"{(GuardDimension)of} is over the budget, and it lives at {now}: {Lately}");
        }

        // A command that is slowed for its memory begins anew with its CPU when that ends.
        var wanted = workload.Wanted[Cpu];
        var isSteady =
            AllOfLast(
                (3 * grace) + 20, one => one.CpuWants == (wanted, wanted) && one.Wanted[1..].Max() <= 50);
        if (wanted < 110 || !isSteady) return;
        rules.Require(
            HoldsCpu, workload.Used[Cpu] is >= 80 and <= 100,
            () => $"{workload} wants more CPU than its budget: {Lately}");
    }

    /// <summary>A workload that stays near its memory or its open files is slowed down before it is killed. A
    /// load generator starts no more users instead.</summary>
    private void JudgeDueThrottle()
    {
        var isHeld = workload.GeneratesLoad ? workload.IsRampHeld : workload.Throttle is not null;
        var near = (100 * config.ThrottleThreshold) + 2;
        foreach (var dimension in new[] { GuardDimension.Memory, GuardDimension.FileDescriptors })
        {
            var isDue = AllOfLast(CalmSamples(config), sample => sample.Used[(int)dimension] >= near);
            rules.Require(
                FairThrottle, isHeld || !isDue,
                () => $"{workload} must be held for its {dimension}, and is not: {Lately}");
        }
    }

    private void JudgeKill(GuardDimension dimension, Instant now)
    {
        _killAt = now + KillAfter;
        _cause = workload.HasHitLimit ? GuardDimension.Memory : dimension;
        if (workload.HasHitLimit) return;
        var since = Excess.Since(_samples.ConvertAll(one =>
            (one.At, one.Used[(int)dimension] >= 100 || (dimension == GuardDimension.Cpu && !one.IsExact))));
        rules.Require(
            FairKill, now - since >= config.GracePeriod,
            () => $"it is killed at {now} for {dimension}, which is over its budget since {since}: {Lately}");
        // A throttle needs a few samples to follow a jump, and so a short grace period may be over before.
        if (dimension == GuardDimension.Cpu && config.GracePeriod >= config.SampleInterval * 10)
            rules.Require(FairKill, !workload.Obeys, () => $"{workload} is killed for its CPU: {Lately}");
    }

    // The filter follows a fall with a delay, so the excess may be over by now.
    private bool WasOver(int dimension) => _samples.TakeLast(CalmSamples(config)).Any(one =>
        (dimension == Cpu ? one.CpuWants.Most : one.Wanted[dimension]) > 100 * config.ThrottleThreshold
        && one.At <= _samples[^1].At - config.GracePeriod);

    private bool AllOfLast(int count, Func<Sample, bool> holds) =>
        _samples.Count >= count && Enumerable.Range(1, count).All(back => holds(_samples[^back]));

    /// <param name="IsExact">Whether no sample was lost before it.</param>
    /// <param name="CpuWants">Since the last sample. A lost one hides a change.</param>
    private sealed record Sample(
        Instant At, double[] Used, int[] Wanted, bool IsExact, (int Least, int Most) CpuWants);
}
