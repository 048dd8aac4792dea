namespace Hyperscale.Det.Shell.Load.Generator.Loop;

/// <summary>Gives a group of loops a thread of its own: what waits for the processor there would delay
/// responses.</summary>
/// <remarks>Only that thread touches the machines, so counting needs no lock.</remarks>
internal sealed class LoopThread(LoopGroup group)
{
    private readonly object _gate = new();
    private volatile Action? _chore;
    private bool _isRunning;
    private Task _run = Task.CompletedTask;

    /// <summary>Starts a thread if the group has loops and none runs. It ends with the group's last loop.
    /// </summary>
    public Task RunAsync()
    {
        lock (_gate)
        {
            if (_isRunning || group.IsEmpty || _run.IsFaulted) return _run;
            var done = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            (_isRunning, _run) = (true, done.Task);
            new Thread(() => Run(done)) { IsBackground = true, Name = "load" }.Start();
            return _run;
        }
    }

    /// <summary>Does something with the group between two turns, and waits for that. From one thread at a
    /// time.</summary>
    public void Do(Action chore)
    {
        bool isRunning;
        lock (_gate) (_chore, isRunning) = (chore, _isRunning);
        // Outside of the lock: the loop may take this thread's processor at once, and must not wait for it.
        if (isRunning) group.Queue.Wake();
        lock (_gate)
        {
            while (_chore is not null && _isRunning) Monitor.Wait(_gate);
            DoChore();
        }
    }

    private void Run(TaskCompletionSource done)
    {
        Exception? fault = null;
        try
        {
            while (group.Prepare() is { } until)
            {
                if (_chore is null) group.Wait(until);
                else lock (_gate) DoChore();
            }
        }
        // A request that fails is counted; anything else is a fault of ours, and ends the run.
        catch (Exception e)
        {
            fault = e;
        }

        lock (_gate)
        {
            _isRunning = false;
            if (fault is null) done.SetResult();
            else done.SetException(fault);
            Monitor.Pulse(_gate);
        }
    }

    private void DoChore()
    {
        (var chore, _chore) = (_chore, null);
        Monitor.Pulse(_gate);
        chore?.Invoke();
    }
}
