using System.CommandLine;
using Hyperscale.Det.Shell.Cli.JobFiles;
using Hyperscale.Det.Shell.Cli.Options;
using Hyperscale.Det.Shell.Cli.Terminal;

namespace Hyperscale.Det.Shell.Cli.Commands.Authoring;

internal static class SchemaCommand
{
    public static Command Create(CliContext context)
    {
        var command = new DescribedCommand("schema", "Print the JSON schema of job files, for editors", """
            With it, an editor completes field names, explains them and marks mistakes. Name the file in the
            field "$schema" of a job file in JSON, or in the first line of one in YAML:
              # yaml-language-server: $schema=job-file.schema.json

            Examples:
              hyperscale schema > job-file.schema.json
            """);
        command.SetAction(_ =>
        {
            context.Out.Write(JobSchema.Write());
            return (int)ExitCode.Ok;
        });
        return command;
    }
}
