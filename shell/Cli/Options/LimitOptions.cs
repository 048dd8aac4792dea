using System.CommandLine;
using System.Globalization;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results.LoadLimits;

namespace Hyperscale.Det.Shell.Cli.Options;

/// <summary>The options that bound the search of <c>limit</c>.</summary>
internal sealed class LimitOptions
{
    private static readonly Duration Longest = Duration.FromMinutes(30);
    private static readonly Duration UsualStep = Duration.FromSeconds(10);
    private static readonly Duration UsualPause = Duration.FromSeconds(5);

    private readonly Option<decimal?> _max = Load(
        "--max", "The highest load that a trial may put on the target: a rate, or users. Required");

    private readonly Option<decimal?> _min = Load(
        "--min", $"The load of the first trial [default: --max divided by {LimitConfig.UsualRange}]");

    private readonly Option<Duration?> _step = Time(
        "--step", Duration.FromSeconds(1), $"How long each trial measures [default: {UsualStep}]");

    private readonly Option<Duration?> _pause = Time(
        "--pause", Duration.Zero, $"Time without load between two trials [default: {UsualPause}]");

    public void AddTo(Command command)
    {
        foreach (var option in (Option[])[_max, _min, _step, _pause]) command.Add(option);
        command.Validators.Add(result =>
        {
            if (result.GetResult(_max) is null)
                result.AddError("--max is missing; name the highest load that the target may get, such as "
                    + "--max 1000");
        });
    }

    public LimitOrder Read(ParseResult parsed) => new(
        parsed.GetValue(_min), parsed.GetValue(_max)!.Value, parsed.GetValue(_step) ?? UsualStep,
        parsed.GetValue(_pause) ?? UsualPause);

    private static Option<decimal?> Load(string name, string description) => new(name)
    {
        HelpName = "LOAD",
        Description = description,
        CustomParser = result =>
        {
            const long most = (long)JobLimits.RateMax * JobLimits.DatacentersMax;
            var text = result.Tokens[0].Value;
            if (decimal.TryParse(
                    text, NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out var load)
                && load is > 0 and <= most)
                return load;
            result.AddError($"{name}: '{text}' is not allowed; use a number above 0, at most {most}");
            return null;
        },
    };

    private static Option<Duration?> Time(string name, Duration shortest, string description) => new(name)
    {
        HelpName = "DURATION",
        Description = description,
        CustomParser = result =>
        {
            var text = result.Tokens[0].Value;
            if (Duration.TryParse(text, out var time) && time >= shortest && time <= Longest) return time;
            result.AddError($"{name}: '{text}' is not allowed; use {shortest} to {Longest}, such as 10s");
            return null;
        },
    };
}

/// <param name="Min">Null for the default.</param>
internal sealed record LimitOrder(decimal? Min, decimal Max, Duration Step, Duration Pause);
