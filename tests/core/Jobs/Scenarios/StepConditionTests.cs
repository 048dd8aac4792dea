using CsCheck;
using Hyperscale.Det.Jobs.Scenarios;

namespace Hyperscale.Det.Tests.Core.Jobs.Scenarios;

public sealed class StepConditionTests
{
    private static readonly string[] Pieces =
    [
        "${a}", "${b c}", "$${", "}", "==", "!=", "<", ">=", "%", " and ", " or ", "not ", "!", "&&", "||",
        "(", ")", "'", "\"", " ", "1", "0", "x", "=", "-",
    ];

    [Theory]
    [InlineData("${a} == b", "b", true)]
    [InlineData("${a} === 'b'", "b", true)]
    [InlineData("${a} !== b", "b", false)]
    [InlineData("'${a}'", "b", true)]
    [InlineData("${a} ==", "", true)]
    [InlineData("${a} == Tom and Jerry", "Tom and Jerry", true)]
    [InlineData("not found == ${a}", "not found", true)]
    [InlineData("${a} == <b>50%</b>", "<b>50%</b>", true)]
    [InlineData("${a} == YQ==", "YQ==", true)]
    [InlineData("${a} == it's :(", "it's :(", true)]
    [InlineData("id-${a} == id-1", "1", true)]
    [InlineData("${a} == '1.0'", "1", false)]
    public void One_comparison_of_texts_means_what_it_means_to_older_nodes(
        string written, string value, bool holds)
    {
        var condition = StepCondition.TryParse(written, out _)!;

        Assert.Equal(holds, condition.Holds(_ => value));
    }

    [Theory]
    [InlineData("${a}", "true|1|-1|0.5|000|no|[0]|{\"a\":0}|1e-99", "|false|FALSE|null|0|0.0|[]|[ ]|{}")]
    [InlineData("'${a}'", "false|0|[]", "")]
    [InlineData("${a} == null", "|null", "0|false|[]")]
    [InlineData("null != ${a}", "0|false", "|null")]
    [InlineData("${a} == 'null'", "null", "")]
    [InlineData("${a} == 10", "10|10.0|1e1", "010|+10|10.|100|")]
    [InlineData("${a} == [1,2]", "[1, 2.0]", "[2,1]|[1,2|[]")]
    public void Null_false_numbers_and_lists_mean_what_they_mean_in_json(
        string written, string holding, string failing)
    {
        var condition = StepCondition.TryParse(written, out _)!;

        Assert.All(holding.Split('|'), value => Assert.True(condition.Holds(_ => value)));
        Assert.All(failing.Split('|'), value => Assert.False(condition.Holds(_ => value)));
        Assert.Empty(condition.Doubtful);
    }

    [Theory]
    [InlineData("${a} > 9", "10", true)]
    [InlineData("${a} > 9", "ten", null)]
    [InlineData("not ${a} > 9", "", null)]
    [InlineData("${a} and ${a} > 9", "", false)]
    [InlineData("${a} > 9 or ${a} == ten", "ten", true)]
    [InlineData("5 % ${a} == 0", "0", null)]
    [InlineData("${a} == 1 or ${a} == 2 and ${a} == 3", "1", true)]
    [InlineData("${a} == 'x or ${a}'", "x", false)]
    public void A_comparison_of_numbers_has_no_answer_without_a_number(
        string written, string value, bool? holds) =>
        Assert.Equal(holds, StepCondition.TryParse(written, out _)!.Holds(_ => value));

    [Theory]
    [InlineData("a == b", "compares no variable")]
    [InlineData("${a} == b && c", "compares no variable")]
    [InlineData("${a} = 5", "is not a comparison")]
    [InlineData("${a} % 2", "is not a comparison")]
    [InlineData("${a} == 1 and ${b} contains x", "is not a comparison")]
    [InlineData("${a} > five", "compares numbers")]
    [InlineData("${a} + 1 > 5", "compares numbers")]
    [InlineData("1 < ${a} < 5", "compares numbers")]
    [InlineData("${a} % 0 == 1", "divides by 0")]
    public void Other_conditions_are_refused(string written, string fault)
    {
        Assert.Null(StepCondition.TryParse(written, out var found));
        Assert.StartsWith(fault, found, StringComparison.Ordinal);
    }

    [Fact]
    public void Deep_brackets_are_refused_and_do_not_end_the_process()
    {
        var (open, close) = (new string('(', 16_000), new string(')', 16_000));

        Assert.Null(StepCondition.TryParse($"{open}${{a}}{close}", out var fault));
        Assert.StartsWith("is nested", fault, StringComparison.Ordinal);
    }

    [Fact]
    public void Any_text_is_a_condition_or_has_a_fault() =>
        Gen.Int[0, Pieces.Length - 1].Select(i => Pieces[i]).Array[0, 9].Select(string.Concat).Sample(
            written =>
            {
                var condition = StepCondition.TryParse(written, out var fault);
                Assert.Equal(condition is null, fault != "");
                condition?.Holds(_ => "1");
            },
            iter: 20_000);
}
