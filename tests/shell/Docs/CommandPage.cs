using System.CommandLine;
using Hyperscale.Det.Shell.Cli;

namespace Hyperscale.Det.Tests.Shell.Docs;

/// <summary>Writes the manual's reference of commands from the commands themselves.</summary>
internal static class CommandPage
{
    private const int SharersMin = 3;

    public static string Of(IReadOnlyList<CommandGroup> groups)
    {
        var shared = groups.SelectMany(group => group.Commands).SelectMany(command => command.Options)
            .GroupBy(RowOf).Where(same => same.Count() >= SharersMin).OrderByDescending(same => same.Count())
            .DistinctBy(same => same.First().Name).Select(same => same.Key).Order(StringComparer.Ordinal)
            .ToList();
        string[] parts =
        [
            "# Commands",
            "`hyperscale COMMAND --help` adds an explanation and examples. Every command takes `--verbose`.",
            .. groups.SelectMany(group => group.Commands
                .SelectMany(command => SectionOf(command, "", shared)).Prepend($"## {group.Title}")),
            "## Shared options",
            Table("Option", shared),
            "## Environment variables",
            Table("Variable", FullHelp.Variables.Select(one => $"| `{one.Name}` | {one.Meaning} |")),
            "Nodes also read [settings](settings.md).",
        ];
        return string.Join("\n\n", parts.Where(part => part != "")) + "\n";
    }

    private static IEnumerable<string> SectionOf(Command command, string parent, List<string> shared)
    {
        if (command.Subcommands.Count > 0)
            return command.Subcommands.SelectMany(one => SectionOf(one, $"{command.Name} ", shared));
        var options = command.Options.Where(one => !one.Hidden).ToLookup(one => shared.Contains(RowOf(one)));
        var names = string.Join(", ", options[true].Select(option => $"`{option.Name}`"));
        List<string> rows = [.. command.Arguments.Select(RowOf), .. options[false].Select(RowOf)];
        return
        [
            $"### {parent}{command.Name}",
            $"`hyperscale {parent}{CommandGroup.UsageOf(command)}`: {command.Description}.",
            rows.Count == 0 ? "" : Table("Argument", rows),
            names == "" ? "" : $"[Shared options](#shared-options): {names}",
        ];
    }

    private static string Table(string head, IEnumerable<string> rows) =>
        $"| {head} | Meaning |\n|---|---|\n{string.Join('\n', rows)}";

    private static string RowOf(Argument argument) => Row(
        argument.Name, argument.Description, argument.HasDefaultValue ? argument.GetDefaultValue() : null);

    private static string RowOf(Option option) => Row(
        $"{option.Name} {option.HelpName}".TrimEnd(),
        option.Description + (option.Required ? ". Required" : ""),
        option.HasDefaultValue ? option.GetDefaultValue() : null);

    private static string Row(string name, string? meaning, object? usual) =>
        $"| `{name.Replace("|", "\\|", StringComparison.Ordinal)}` | {meaning}"
        + (usual is null or false or Array { Length: 0 } ? " |" : $" [default: {usual}] |");
}
