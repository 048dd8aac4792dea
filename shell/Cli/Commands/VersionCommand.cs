using System.CommandLine;
using System.CommandLine.Invocation;
using System.Text.Json;
using Hyperscale.Det.Shell.Cli.Options;
using Hyperscale.Det.Shell.Cli.Terminal;
using Hyperscale.Det.Shell.Node.Json;

namespace Hyperscale.Det.Shell.Cli.Commands;

/// <summary><c>hyperscale --version</c>, and the same with <c>--json</c>.</summary>
internal static class VersionCommand
{
    public static void AddTo(RootCommand root, CliContext context)
    {
        foreach (var usual in root.Options.OfType<VersionOption>().ToList()) root.Options.Remove(usual);
        var json = SharedOptions.Json("Print the version as JSON");
        root.Options.Add(new Option<bool>("--version")
        {
            Description = "Show the version, the commit, and which nodes and data it works with",
            Action = new Show(json, context),
        });
        root.Options.Add(json);
    }

    private sealed class Show(Option<bool> json, CliContext context) : SynchronousCommandLineAction
    {
        // No command is given, and none is needed.
        public override bool ClearsParseErrors => true;

        public override int Invoke(ParseResult parseResult)
        {
            var own = VersionJson.Own;
            context.Out.WriteLine(parseResult.GetValue(json)
                ? JsonSerializer.Serialize(own, ApiJson.Indented.VersionJson)
                : $"""
                  {own.Version}{(own.Commit == "" ? "" : $"+{own.Commit}")}
                  commit:      {(own.Commit == "" ? "unknown" : own.Commit)}
                  protocol:    {own.Protocol}
                  data format: {own.DataFormat}
                  """);
            return (int)ExitCode.Ok;
        }
    }
}
