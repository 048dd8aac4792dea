using Hyperscale.Det.Shell.Cli;
using Hyperscale.Det.Shell.Linux;
using Hyperscale.Det.Shell.Terminal;
using Hyperscale.Det.Shell.Workloads;

InheritedSignals.Reset();
return await WorkloadCommands.TryRunAsync(args) ?? await CliProgram.RunAsync(args, CliContext.OfProcess());
