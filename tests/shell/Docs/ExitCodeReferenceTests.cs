using Hyperscale.Det.Decisions.CapacitySpillover;
using Hyperscale.Det.Decisions.ResourceGuards;
using Hyperscale.Det.Decisions.RetriesAndBestEffort;
using Hyperscale.Det.Decisions.RouteLearning;
using Hyperscale.Det.Results;
using Hyperscale.Det.Shell.Cli;
using Hyperscale.Det.Shell.Cli.Terminal;
using Hyperscale.Det.Shell.Node.Json;

namespace Hyperscale.Det.Tests.Shell.Docs;

/// <summary><c>shell/docs/exit-codes.md</c> has all exit codes and reasons, in the words of the
/// program.</summary>
public sealed class ExitCodeReferenceTests
{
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
        Explains<RoutingReason>("Why a job goes to these datacenters", RoutingNames.Of, RoutingTexts.Of);
        Explains<ExclusionReason>(
            "Why a datacenter is not used", Exclusion.NameOf,
            reason => RoutingTexts.Of(new Exclusion("", reason, HealthReason.None)));
        Explains<HealthReason>("Why a datacenter is not healthy", HealthVerdict.NameOf, RoutingTexts.Of);
        Explains<SpilloverReason>(
            "Why a job leaves a full datacenter, or stays", SpilloverDecision.NameOf, RoutingTexts.Of);
    }

    /// <param name="textOf">Empty if the program has no words for a reason.</param>
    private static void Explains<T>(string heading, Func<T, string> nameOf, Func<T, string> textOf)
        where T : struct, Enum
    {
        var texts = Enum.GetValues<T>().ToDictionary(nameOf, textOf);
        texts.Remove("none");
        Page.Names(heading, texts.Keys);
        Page.HasNo(
            from row in Page.RowsBelow(heading)
            where texts[row.Name].Length > 0 && texts[row.Name] != row.Cells[0]
            select $"{row.Name} means: {texts[row.Name]}");
    }
}
