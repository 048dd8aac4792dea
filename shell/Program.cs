using Hyperscale.Det.Shell.Cli;
using Hyperscale.Det.Shell.Cli.Terminal;
using Hyperscale.Det.Shell.Platform;
using Hyperscale.Det.Shell.Workloads;

Os.Process.ResetSignals();
Os.Process.RaiseFileLimit();
return await WorkloadCommands.TryRunAsync(args) ?? await CliProgram.RunAsync(args, CliContext.OfProcess());
