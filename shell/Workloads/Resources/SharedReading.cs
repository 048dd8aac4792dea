namespace Hyperscale.Det.Shell.Workloads.Resources;

/// <summary>Reads something once for all nodes of a process that ask at the same time.</summary>
internal sealed class SharedReading<T>(Func<T> read, TimeProvider time)
{
    // Half of the shortest sample interval, so a node gets a new reading for each sample.
    private const int AgeMillisecondsMax = 50;

    private readonly object _gate = new();
    private (long At, T Value)? _last;

    public T Read()
    {
        lock (_gate)
        {
            if (_last is not { } last || time.GetElapsedTime(last.At).TotalMilliseconds >= AgeMillisecondsMax)
                _last = (time.GetTimestamp(), read());
            return _last.Value.Value;
        }
    }
}
