using Hyperscale.Det.Load;

namespace Hyperscale.Det.Shell.Load.Generator.Loop;

/// <summary>Gives a loop a thread of its own: what waits for the processor there would delay responses.
/// </summary>
/// <remarks>Only that thread touches the machine, so counting needs no lock. It copies the numbers between
/// two turns when another thread asks.</remarks>
internal sealed class LoopThread(LoadLoop loop)
{
    private readonly object _gate = new();
    private volatile bool _isAsked;
    private bool _isRunning;
    private LoadNumbers? _numbers;

    public Task RunAsync()
    {
        var done = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        lock (_gate) _isRunning = true;
        new Thread(() => Run(done)) { IsBackground = true, Name = "load" }.Start();
        return done.Task;
    }

    /// <summary>From one thread at a time.</summary>
    public LoadNumbers Numbers()
    {
        lock (_gate) (_numbers, _isAsked) = (null, _isRunning);
        // Outside of the lock: the loop may take this thread's processor at once, and must not wait for it.
        if (_isAsked) loop.Queue.Wake();
        lock (_gate)
        {
            while (_isAsked && _isRunning) Monitor.Wait(_gate);
            return _numbers ?? loop.Numbers();
        }
    }

    private void Run(TaskCompletionSource done)
    {
        try
        {
            while (loop.Prepare() is { } until)
            {
                if (_isAsked) Tell(loop.Numbers());
                loop.Wait(until);
            }

            Tell(null);
            done.SetResult();
        }
        // A request that fails is counted; anything else is a fault of ours, and ends the run.
        catch (Exception e)
        {
            Tell(null);
            done.SetException(e);
        }
    }

    /// <param name="numbers">Null when the loop has ended.</param>
    private void Tell(LoadNumbers? numbers)
    {
        lock (_gate)
        {
            (_numbers, _isAsked, _isRunning) = (numbers ?? _numbers, false, numbers is not null);
            Monitor.Pulse(_gate);
        }
    }
}
