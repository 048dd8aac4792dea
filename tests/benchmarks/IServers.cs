namespace Hyperscale.Det.Benchmarks;

/// <summary>Servers that store what clients submit.</summary>
internal interface IServers : IDisposable
{
    /// <summary>Processor time of all servers so far.</summary>
    TimeSpan CpuTime { get; }

    /// <summary>How many submissions they have stored, by their own count.</summary>
    Task<long> CountStoredAsync();
}
