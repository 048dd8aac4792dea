using CsCheck;
using Hyperscale.Det.Load;

namespace Hyperscale.Det.Tests.Core.Load;

public sealed class ThreadPlanTests
{
    private static readonly Gen<(int Processors, int Cores, bool HasRate, int[] Others)> Workers =
        from processors in Gen.Int[2, 64]
        from cores in Gen.Int[1, processors]
        from hasRate in Gen.Bool
        from others in Gen.Int[0, processors - cores].Array[1, 5]
        select (processors, cores, hasRate, others);

    [Fact]
    public void A_greedy_load_gets_the_free_cores_and_leaves_those_of_others() => Workers.Sample(worker =>
    {
        var plan = new ThreadPlan(worker.Cores, worker.Processors, worker.HasRate);
        foreach (var others in worker.Others)
        {
            var threads = Run(plan, worker.Processors, others, wanted: 1000).Skip(30).ToList();
            var free = worker.Processors - others;
            Assert.Equal(free, threads.Max());
            Assert.InRange(threads.Average(), Math.Max(worker.Cores, free - 0.25), free);
        }
    });

    [Fact]
    public void Users_that_one_thread_can_serve_get_no_second() =>
        Assert.Equal([1], Run(new(1, 8, hasRate: false), 8, others: 0, wanted: 0.6).Distinct());

    [Fact]
    public void Users_leave_the_core_of_a_busy_target() =>
        Assert.Equal([1], Run(new(1, 2, hasRate: false), 2, others: 0.8, wanted: 9).Distinct());

    [Fact]
    public void Users_give_threads_back_when_their_load_falls()
    {
        var plan = new ThreadPlan(2, 8, hasRate: false);

        Assert.Equal(8, Run(plan, 8, others: 0, wanted: 9)[0]);
        Assert.Equal(2, Run(plan, 8, others: 0, wanted: 0.1)[^1]);
    }

    [Theory]
    [InlineData(1.1, 0.7)]
    [InlineData(0.1, 0)]
    [InlineData(0.9, 9)]
    public void A_rate_keeps_its_threads_while_it_takes_nothing_from_others(double wanted, double others) =>
        Assert.Equal([2], Run(new(1, 2, hasRate: true), 2, others, wanted).Distinct());

    [Theory]
    [InlineData(false, false, 1, true)]
    [InlineData(false, false, 2, false)]
    [InlineData(true, false, 0, false)]
    [InlineData(false, true, 0, false)]
    public void Only_users_poll_and_only_on_their_cores(bool hasRate, bool hasBudget, int thread, bool may) =>
        Assert.Equal(may, new ThreadPlan(2, 4, hasRate, hasBudget).MayPoll(thread));

    [Theory]
    [InlineData(""" "vus": 9 """, false)]
    [InlineData(""" "vus": 9, "pace": "1s" """, true)]
    [InlineData(""" "rate": 9 """, true)]
    public void Users_with_a_pace_have_a_rate_to_keep(string load, bool hasRate) =>
        Assert.Equal(hasRate, ConfigOf(load).HasRate);

    [Theory]
    [InlineData(""" "rate": 8000 """, 1, 1)]
    [InlineData(""" "rate": 8000 """, 4, 4)]
    [InlineData(""" "rate": 8000, "maxVus": 32 """, 4, 2)]
    [InlineData(""" "rate": 999 """, 4, 1)]
    [InlineData(""" "rate": 60000 """, 2, 3)]
    [InlineData(""" "rate": 60000, "maxVus": 2 """, 1, 2)]
    [InlineData(""" "vus": 47 """, 4, 2)]
    [InlineData(""" "vus": 4000 """, 1, 8)]
    [InlineData(""" "vus": 4000 """, 2, 16)]
    [InlineData(""" "vus": 400, "http": { "version": "2", "streams": 100 } """, 1, 1)]
    [InlineData(""" "vus": 400, "http": { "version": "2", "streams": 100 } """, 8, 4)]
    public void Loops_follow_the_load_and_its_cores(string load, int cores, int loops) =>
        Assert.Equal(loops, ConfigOf($"{load}, \"cores\": {cores}").CountLoops());

    [Theory]
    [InlineData(true, 2)]
    [InlineData(false, 1)]
    public void A_rate_gives_way_to_others_but_not_to_its_own_target(bool isTargetLocal, int threads)
    {
        var plan = new ThreadPlan(1, 2, hasRate: true);
        for (var i = 0; i < 9; i++) plan.OnSample(new(1.15, Idle: 0.05, Others: 0.8, 0.6, isTargetLocal));

        Assert.Equal(threads, plan.Threads);
    }

    private static LoadConfig ConfigOf(string load)
    {
        var spec = ScriptedHost.Read($$"""{{load}}, "duration": "9s", "steps": [{ "url": "http://a/" }]""")
            .Workflows[0];
        return LoadConfig.Of(spec, new(spec.ToScenario()), LoadPlace.Only);
    }

    // The kernel shares processors evenly among all threads that have work.
    private static List<int> Run(ThreadPlan plan, int processors, double others, double wanted)
    {
        List<int> threads = [];
        while (threads.Count < 90)
        {
            var own = Math.Min(wanted, plan.Threads);
            var share = Math.Min(1, processors / (own + others));
            var idle = Math.Max(0, processors - own - others);
            plan.OnSample(new(own * share, idle, others * share, own / plan.Threads));
            threads.Add(plan.Threads);
        }

        return threads;
    }
}
