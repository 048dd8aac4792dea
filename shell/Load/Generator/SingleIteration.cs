using System.Diagnostics.CodeAnalysis;
using Hyperscale.Det.Results;
using Hyperscale.Det.Shell.Load.Generator.Sockets;
using Hyperscale.Det.Shell.Load.WorkloadPipe;

namespace Hyperscale.Det.Shell.Load.Generator;

/// <summary>One user goes once through the steps of a workflow, in the caller's process.</summary>
public sealed class SingleIteration : IDisposable
{
    private readonly HttpLoadConfig _config;
    private readonly HttpLoad _load;

    private SingleIteration(HttpLoadConfig config, HttpLoad load) => (_config, _load) = (config, load);

    /// <param name="onEach">Gets each request with its response.</param>
    public static bool TryCreate(
        HttpLoadConfig config,
        Action<SeenRequest> onEach,
        [NotNullWhen(true)] out SingleIteration? iteration,
        [NotNullWhen(false)] out string? fault)
    {
        iteration = null;
        if (!HttpLoad.TryCreate(config, new SystemHost(), out var load, out fault, onEach)) return false;
        iteration = new SingleIteration(config, load);
        return true;
    }

    /// <summary>Loads the code that the steps need, so that their times do not include that.</summary>
    public Task WarmUpAsync() =>
        WarmUp.RunAsync(_config with { Workflow = _config.Workflow with { IsOnce = true } });

    public async Task<AttemptStats> RunAsync(CancellationToken stopping)
    {
        using (RequestLogWriter.Start(_config, _load)) await _load.RunAsync(stopping);
        return _load.Snapshot().Stats;
    }

    public void Dispose() => _load.Dispose();
}
