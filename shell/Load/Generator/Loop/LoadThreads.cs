using Hyperscale.Det.Load;
using Hyperscale.Det.Shell.Load.Generator.Sockets;

namespace Hyperscale.Det.Shell.Load.Generator.Loop;

/// <summary>Spreads the loops of a load over as many threads as its <see cref="ThreadPlan"/> says. A loop
/// moves with all its users and connections, so the target notices nothing.</summary>
internal sealed class LoadThreads : IDisposable
{
    private readonly LoadLoop[] _loops;
    private readonly ThreadPlan _plan;
    private readonly LoopGroup[] _groups;
    private readonly LoopThread[] _threads;
    private readonly Lock _moving = new();
    private bool _hasThreads;

    // Loop i is in group i % _count.
    private int _count;

    public LoadThreads(ILoadHost host, LoadLoop[] loops, ThreadPlan plan)
    {
        (_loops, _plan, _count) = (loops, plan, plan.Threads);
        _groups = [.. loops[..plan.ThreadsMax].Select((_, i) => new LoopGroup(host, loops, plan.MayPoll(i)))];
        _threads = Array.ConvertAll(_groups, group => new LoopThread(group));
        foreach (var (i, loop) in loops.Index()) _groups[i % _count].Add(loop);
    }

    /// <summary>Each one that has loops needs its turns.</summary>
    public IReadOnlyList<LoopGroup> Groups => _groups;

    /// <summary>Gives the groups their turns until all loops have ended.</summary>
    /// <param name="sample">Tells how the processors were used since its last call.</param>
    public Task RunAsync(Func<CpuSample> sample)
    {
        _hasThreads = true;
        return _plan.IsFixed ? StartAll() : Task.Factory.StartNew(
            () => Follow(sample), default, TaskCreationOptions.LongRunning, TaskScheduler.Default).Unwrap();
    }

    /// <summary>Moves loops if the plan then wants more or fewer threads.</summary>
    public void OnSample(CpuSample cpu)
    {
        _plan.OnSample(cpu);
        if (_plan.Threads == _count) return;
        lock (_moving)
        {
            foreach (var (i, loop) in _loops.Index()) Move(loop, i % _count, i % _plan.Threads);
            _count = _plan.Threads;
        }
    }

    /// <summary>From any thread.</summary>
    public void Wake() => Array.ForEach(_groups, group => group.Queue.Wake());

    /// <summary>Of each loop; from any thread.</summary>
    public LoadNumbers[] Numbers()
    {
        var numbers = new LoadNumbers[_loops.Length];
        foreach (var (i, loop) in _loops.Index())
            lock (_moving) _threads[i % _count].Do(() => numbers[i] = loop.Numbers());
        return numbers;
    }

    public void Dispose() => Array.ForEach(_groups, group => group.Dispose());

    private Task StartAll() => Task.WhenAll(Array.ConvertAll(_threads, thread => thread.RunAsync()));

    private void Move(LoadLoop loop, int from, int to)
    {
        var goesOn = false;
        if (from != to) _threads[from].Do(() => goesOn = _groups[from].Remove(loop));
        if (!goesOn) return;
        _threads[to].Do(() => _groups[to].Add(loop));
        _groups[to].Queue.Wake();
        if (_hasThreads) _ = _threads[to].RunAsync();
    }

    private Task Follow(Func<CpuSample> sample)
    {
        var all = StartAll();
        while (Task.WaitAny([all], (int)ThreadPlan.Interval.Milliseconds) < 0)
        {
            var before = _count;
            OnSample(sample());
            if (_count != before) all = StartAll();
        }

        return all;
    }
}
