using Hyperscale.Det.Jobs.Scenarios.Pages;
using Hyperscale.Det.Load;

namespace Hyperscale.Det.Shell.Load.Generator.Steps;

/// <summary>Prepares the requests of a load, which the users of one loop share.</summary>
internal static class StepRequests
{
    /// <param name="fileOf">The bytes of a file that came with the job.</param>
    public static StepRequest[] Of(LoadConfig config, Func<string, byte[]> fileOf)
    {
        var (steps, scenario) = (config.Program.Steps, config.Program.Scenario);
        var hasPauses =
            config.Pace is not null || scenario.Steps.Any(step => step.IsSetup || step.Think is not null);
        // Cookies outlast a run only after a setup, and a proxy tells in a header if it keeps the connection.
        var last = config.Program.SetupCount == 0 && scenario.Proxy is null ? steps[^1] : null;
        return
        [
            .. steps.Select(step => new StepRequest(step, fileOf, hasPauses)
            {
                Hosts = config.Program.Hosts,
                SecretNames = SecretHeaders.List(step.Step.Request, config.Program),
                NeedsOnlyStatus = step == last && step.Step is
                {
                    Repeat: 1, Loops: [], Checks.Count: 0, Extracts.Count: 0, Stream: null, WebSocket: null,
                    Request: { AssetHosts: null, Click: null },
                },
            }),
        ];
    }
}
