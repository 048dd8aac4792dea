using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Hyperscale.Det.Decisions.CapacitySpillover;
using Hyperscale.Det.Decisions.ResourceGuards;
using Hyperscale.Det.Decisions.RetriesAndBestEffort;
using Hyperscale.Det.Decisions.RouteLearning;
using Hyperscale.Det.Results;
using Hyperscale.Det.Shell.Cli;
using Hyperscale.Det.Shell.Cli.Terminal;
using Hyperscale.Det.Shell.Node.Json;

namespace Hyperscale.Det.Tests.Shell.Docs;

/// <summary><c>shell/docs/exit-codes.md</c> and <c>openapi.json</c> have all exit codes and reasons, in the
/// words of the program.</summary>
public sealed class ExitCodeReferenceTests
{
    private const string Reason = @"\* `(\w+)`: (.*)";

    private static readonly ReferencePage Page = new("docs/exit-codes.md");

    [Fact]
    public void Every_exit_code_has_the_words_of_the_help()
    {
        const string Gap = "   ";
        var help = $"{FullHelp.ExitCodes.ReplaceLineEndings(Gap)}{Gap}";

        Page.Names("Exit codes", Enum.GetValues<ExitCode>().Select(code => $"{(int)code}"));
        Page.HasNo(
            from row in Page.RowsBelow("Exit codes")
            where !help.Contains($" {row.Name} {row.Cells[0]}{Gap}", StringComparison.Ordinal)
            select $"'hyperscale --help' has other words for exit code {row.Name} than '{row.Cells[0]}'");
    }

    [Fact]
    public void Every_reason_of_a_job_is_in_its_table()
    {
        Page.Names(
            "What a job waits for",
            [.. Enum.GetValues<WaitReason>().Select(WaitJson.NameOf), WaitJson.Running]);
        Page.Names(
            "Why a job is complete", Enum.GetValues<CompletionReason>().Select(ReasonNames.Of));
        Page.Names(
            "Why a workflow gets no retry",
            Enum.GetValues<RetryDecision>().Select(ReasonNames.Of).Where(name => name.Length > 0));
        Page.Names(
            "Why a workload was killed", Enum.GetValues<GuardDimension>().Select(ResourceKill.NameOf));
    }

    [Fact]
    public void Every_reason_of_routing_has_the_words_of_the_program()
    {
        Explains<RoutingReason>("Routing", "reason", RoutingNames.Of, RoutingTexts.Of);
        Explains<ExclusionReason>(
            "Exclusion", "reason", Exclusion.NameOf,
            reason => RoutingTexts.Of(new Exclusion("", reason, HealthReason.None)));
        Explains<HealthReason>("Candidate", "why", HealthVerdict.NameOf, RoutingTexts.Of);
        Explains<SpilloverReason>("Spillover", "reason", SpilloverDecision.NameOf, RoutingTexts.Of);
    }

    /// <param name="textOf">Empty if the program has no words for a reason.</param>
    private static void Explains<T>(
        string schema, string field, Func<T, string> nameOf, Func<T, string> textOf)
        where T : struct, Enum
    {
        var texts = Enum.GetValues<T>().ToDictionary(nameOf, textOf);
        texts.Remove("none");
        var schemas = JsonNode.Parse(Manual.TextOf("openapi.json"))!["components"]!["schemas"]!;
        var described = Regex.Matches($"{schemas[schema]!["properties"]![field]!["description"]}", Reason)
            .ToDictionary(line => line.Groups[1].Value, line => line.Groups[2].Value);

        Assert.Equal(texts.Keys.Order(StringComparer.Ordinal), described.Keys.Order(StringComparer.Ordinal));
        Assert.All(texts.Where(one => one.Value != ""), one => Assert.Equal(one.Value, described[one.Key]));
    }
}
