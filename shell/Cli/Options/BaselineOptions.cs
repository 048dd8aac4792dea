using System.CommandLine;
using System.Globalization;

namespace Hyperscale.Det.Shell.Cli.Options;

/// <summary>The options of the commands that can compare a result with an earlier one.</summary>
internal sealed class BaselineOptions
{
    public const int UsualPercent = 10;
    public const int PercentMax = 1000;

    private readonly Option<decimal?> _tolerance = Tolerance(
        $"By how much the result may be worse than its baseline [default: {UsualPercent}%]");

    public Option<string?> Run { get; } = new("--baseline")
    {
        HelpName = "REPORT",
        Description = "End with exit code 6 if the result is worse than this one: a report.json, or the "
            + "id of an ended job",
    };

    /// <summary>A percentage, read as a share of 1. Without its sign, 0.1 could mean 10% or 0.1%.</summary>
    public static Option<decimal?> Tolerance(string description) => new("--tolerance")
    {
        HelpName = "PERCENT",
        Description = description,
        CustomParser = result =>
        {
            var text = result.Tokens[0].Value;
            if (text is [.. var digits, '%']
                && decimal.TryParse(
                    digits, NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out var percent)
                && percent <= PercentMax)
                return percent / 100;
            result.AddError($"--tolerance: '{text}' is not allowed; use 0% to {PercentMax}%, such as 10%");
            return null;
        },
    };

    public void AddTo(Command command)
    {
        command.Add(Run);
        command.Add(_tolerance);
        command.Validators.Add(result =>
        {
            if (result.GetResult(_tolerance) is not null && result.GetResult(Run) is null)
                result.AddError("--tolerance needs --baseline");
        });
    }

    /// <summary>Null without <c>--baseline</c>.</summary>
    public BaselineOrder? Read(ParseResult parsed) => parsed.GetValue(Run) is { } run
        ? new BaselineOrder(run, parsed.GetValue(_tolerance) ?? UsualPercent / 100m)
        : null;
}

/// <param name="Run">A file, or the id of a job.</param>
/// <param name="Tolerance">A share of 1.</param>
internal sealed record BaselineOrder(string Run, decimal Tolerance);
