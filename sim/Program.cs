using Hyperscale.Det.Sim.Cli;

ConsoleEncoding.UseUnicode();
return SimCommands.Invoke(args, active: null);
