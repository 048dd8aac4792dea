using System.Text.RegularExpressions;

namespace Hyperscale.Det.Tests.Architecture;

/// <summary>A workflow must not turn red because GitHub has changed its runners.</summary>
public sealed partial class WorkflowTests
{
    [Fact]
    public void Each_runner_has_a_version() => Rule.IsKept(
        from file in Repository.Files(".yml")
        from runner in LatestRunner().Matches(file.Text)
        select $"{file.Path} runs on {runner.Value}; name a version");

    [Fact]
    public void A_step_with_sudo_names_its_variables() => Rule.IsKept(
        from file in Repository.Files(".yml")
        from step in file.Text.Split("\n      - ")
        let kept = KeptBySudo().Match(step)
        where kept.Success
        from variable in Variable().Matches(step).Select(match => match.Groups[1].Value)
        where !kept.Groups[1].Value.Split(',').Contains(variable)
        select $"{file.Path}: sudo loses {variable}; add it to --preserve-env=");

    [GeneratedRegex(@"\b(ubuntu|windows|macos)-latest")]
    private static partial Regex LatestRunner();

    [GeneratedRegex(@"run:[\s>|-]*sudo (?:--preserve-env=(\S+))?")]
    private static partial Regex KeptBySudo();

    [GeneratedRegex(@"(?m)^ {10}([A-Z_]+):")]
    private static partial Regex Variable();
}
