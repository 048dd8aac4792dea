namespace Hyperscale.Det.Shell.Platform.Ports;

/// <summary>A timer that an <see cref="IEventQueue"/> can watch: it is readable once it has rung.</summary>
internal interface IEventTimer : IDisposable
{
    int Descriptor { get; }

    /// <summary>Rings at an instant of the monotonic clock, then at every interval.</summary>
    /// <param name="interval">Less than a second; 0 rings once.</param>
    void Set(long at, long interval = 0);

    /// <summary>How often it has rung since the last time.</summary>
    long ReadRings();
}
