using System.CommandLine;

namespace Hyperscale.Det.Sim.Cli;

/// <summary>Prints <c>rules.txt</c>. <c>RulesTests</c> compares that file with the code.</summary>
internal static class RulesCommand
{
    private const string Help = """
        A failure begins with the name of the broken rule. The comment of the rule's class has the details.

        Examples:
          hyperscale-sim rules
          hyperscale-sim rules right-answer
          hyperscale-sim rules lease
        """;

    public static Command Create()
    {
        var word = new Argument<string?>("WORD")
        {
            Description = "List only the rules that have this word in their name, text or heading",
            Arity = ArgumentArity.ZeroOrOne,
        };
        var command = new DescribedCommand("rules", "List the rules, and what each one checks", Help)
        {
            word,
        };
        command.SetAction(parsed => Print(parsed.GetValue(word) ?? ""));
        return command;
    }

    internal static List<(string Heading, string Name, string Text)> Read()
    {
        using var reader = new StreamReader(
            typeof(RulesCommand).Assembly.GetManifestResourceStream("rules")!);
        return
        [
            .. from block in reader.ReadToEnd().ReplaceLineEndings("\n").Trim().Split("\n\n")
               let lines = block.Split('\n')
               from line in lines[1..]
               let parts = line.Split(": ", 2)
               select (lines[0].TrimStart('#', ' '), parts[0], parts[1]),
        ];
    }

    private static int Print(string word)
    {
        var rules = Read().FindAll(
            rule => $"{rule.Heading}\n{rule.Name}\n{rule.Text}"
                .Contains(word, StringComparison.OrdinalIgnoreCase));
        if (rules.Count == 0)
            return RunCommand.Refuse($"no rule mentions '{word}'; 'hyperscale-sim rules' lists all");
        var width = rules.Max(rule => rule.Name.Length);
        var blocks = rules.GroupBy(rule => rule.Heading).Select(group => $"{group.Key}:"
            + string.Concat(group.Select(rule => $"\n  {rule.Name.PadRight(width)}  {rule.Text}")));
        Console.WriteLine(string.Join("\n\n", blocks));
        return SimCommands.Ok;
    }
}
