using System.CommandLine;
using Hyperscale.Det.Shell.Cli.JobFiles;
using Hyperscale.Det.Shell.Cli.Options;
using Hyperscale.Det.Shell.Cli.Terminal;

namespace Hyperscale.Det.Shell.Cli.Commands.Authoring;

internal static class NewCommand
{
    public static Command Create(CliContext context)
    {
        var file = new Argument<string>("FILE")
        {
            Description = "The file to write; .json for JSON, any other ending for YAML",
            DefaultValueFactory = _ => "job.yaml",
        };
        var command = new DescribedCommand("new", "Write a first job file, with comments that explain it", """
            It does not overwrite a file.

            Examples:
              hyperscale new
              hyperscale new checkout.json
            """)
        {
            file,
        };
        command.SetAction(parsed =>
        {
            var name = parsed.GetRequiredValue(file);
            var isJson = Path.GetExtension(name).Equals(".json", StringComparison.OrdinalIgnoreCase);
            var typed = name.Contains(' ', StringComparison.Ordinal) ? $"\"{name}\"" : name;
            NewFile.Write(name, (isJson ? FirstJob.Json : FirstJob.Yaml).Replace("FILE", typed, default));
            context.Out.WriteLine($"{name}: written; try it with: hyperscale run {typed}");
            return (int)ExitCode.Ok;
        });
        return command;
    }
}
