using Hyperscale.Det.Decisions.ResourceGuards;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Sim.Search.Coyote.Scheduling;
using Hyperscale.Det.Sim.Search.Monitors;
using Hyperscale.Det.Sim.Search.Small;
using Hyperscale.Det.Sim.Search.Small.Guards;
using Hyperscale.Det.Sim.Search.Small.Ledgers;

namespace Hyperscale.Det.Sim.Search.Coyote.Decisions;

/// <summary>AD-41: a workload goes over its memory budget and falls back, while its samples are late or
/// lost.</summary>
internal sealed record GuardProgram(string Name, int Samples) : TestProgram(Name)
{
    private const string Link = "host > guard";

    public override ActorWorld Create(Stage stage)
    {
        var world = new LateSamples(stage.Rules);
        var actors = new DecisionActors(world, stage);
        actors.Add<TimerActor>(
            "the host takes a sample", () => world.IsRunning, world.Sample, new("samples", Samples));
        actors.Add<WorkloadActor>(
            "the workload changes its use", () => world.IsRunning, world.ChangeUse, new("changes of use", 2));
        actors.AddConnection(Link);
        actors.AddLosses(Link);
        return actors;
    }

    private sealed class LateSamples : LedgerWorld
    {
        private const int Memory = (int)GuardDimension.Memory;

        private static readonly ResourceLimits Limits = new(100, 200L << 20, 1000);

        private static readonly ResourceConfig Config =
            ResourceConfig.Default with { SampleInterval = Second, GracePeriod = Second };

        private readonly GuardedWorkload _workload = new(Limits) { Obeys = true, IgnoresTerm = true };
        private readonly ResourceGuard _guard = new(Limits, Config, Instant.Zero, false);
        private bool _isSignalled;

        public LateSamples(Rules rules)
            : base(rules) => ChangeUse();

        public bool IsRunning => !_workload.HasEnded;

        public override int Length => 0;

        public override string Settings => $"{Config}";

        public override Instant NextDeadline => _guard.NextDeadline;

        private bool IsOver => _workload.Wanted[Memory] > 100;

        public void ChangeUse()
        {
            _workload.Wanted[Memory] = IsOver ? 90 : 150;
            Rules.Promises!.Tell<ExcessIsStopped>(
                IsOver ? new ExcessIsStopped.Rose() : new ExcessIsStopped.Fell());
        }

        public void Sample()
        {
            Pass(Config.SampleInterval);
            _workload.Run(Config.SampleInterval);
            var reading = new TreeReading(Now, [], _workload.Reading);
            var fact = new FairWorkloadLives.Sampled(Now, IsOver);
            Send(Link, $"{fact}", () =>
            {
                Rules.Promises!.Tell(fact);
                Step(new GuardInput.Sampled(reading, MemoryTotalBytes: 0));
            });
        }

        public override void Finish()
        {
            // The grace period, three samples, and the time from SIGTERM to SIGKILL.
            for (var sample = 0; sample < 10 && IsRunning; sample++)
            {
                Sample();
                DeliverAll();
            }
        }

        public override void AddTo(ref Fingerprint fingerprint)
        {
            base.AddTo(ref fingerprint);
            fingerprint.Add($"{_workload.Reading} {_workload.Throttle} {IsOver} {IsRunning}");
            _guard.AddTo(ref fingerprint);
        }

        protected override void Tick() => Step(new GuardInput.Tick());

        private void Step(GuardInput input)
        {
            foreach (var effect in Step(_guard, input, "guard").Effects.TakeWhile(_ => IsRunning))
            {
                if (effect is GuardEffect.Terminate or GuardEffect.Kill && !_isSignalled)
                {
                    _isSignalled = true;
                    Rules.Promises!.Tell(new FairWorkloadLives.Killed(Config.GracePeriod));
                }

                _workload.Take(effect);
                if (!IsRunning) Rules.Promises!.Tell(new ExcessIsStopped.Ended());
            }
        }
    }
}
