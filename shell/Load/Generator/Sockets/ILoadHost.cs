using System.Net;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Shell.Platform.Ports;

namespace Hyperscale.Det.Shell.Load.Generator.Sockets;

/// <summary>All that a load asks of its computer, apart from TLS. The simulator has a virtual one.</summary>
internal interface ILoadHost
{
    ISockets Sockets { get; }

    /// <summary>The monotonic clock, which the times of <see cref="Sockets"/> follow. It is above 0.
    /// </summary>
    long Nanoseconds { get; }

    WallTime Wall { get; }

    /// <summary>How many sockets the process may have open; null if that is not known.</summary>
    long? OpenFilesMax { get; }

    /// <summary>How many threads can work at once.</summary>
    int Processors { get; }

    /// <summary>Above 1, even a small load is split as a large one is.</summary>
    int LoopsMin => 1;

    /// <summary>Looks a name up again and again, until the result is disposed.</summary>
    /// <param name="take">Gets the addresses of each look-up, or none if it failed, from any thread. It
    /// returns how long to wait before the next one.</param>
    IDisposable Follow(string name, Func<IPAddress[], Duration> take);

    /// <summary>Null if there is no such file.</summary>
    byte[]? ReadFile(string? directory, string name);

    /// <summary>For the keys of WebSockets.</summary>
    void FillRandom(Span<byte> bytes);
}
