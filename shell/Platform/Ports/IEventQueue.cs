namespace Hyperscale.Det.Shell.Platform.Ports;

/// <summary>Waits for events of many descriptors at once, or until an instant of the monotonic clock.
/// </summary>
/// <remarks>One thread waits and reads the events; any thread may <see cref="Wake"/> it. An event is told
/// again until its reason is gone.</remarks>
internal interface IEventQueue : IDisposable
{
    /// <summary>An event of the last wait; a negative key stands for none of the watched
    /// descriptors.</summary>
    (long Key, DescriptorEvents Events) this[int index] { get; }

    /// <summary>Tells events of a descriptor until it is closed.</summary>
    /// <param name="key">Comes with each event; not negative.</param>
    void Watch(int descriptor, DescriptorEvents events, long key);

    void Change(int descriptor, DescriptorEvents events, long key);

    /// <summary>Tells no more events of a descriptor. Another queue can then watch it.</summary>
    void Forget(int descriptor);

    /// <summary>Ends the present wait, or the next one.</summary>
    void Wake();

    /// <summary>Waits for events, at most until an instant; how many there are.</summary>
    int Wait(long until, long now);
}
