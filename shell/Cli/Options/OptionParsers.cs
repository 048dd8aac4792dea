using System.CommandLine;
using System.CommandLine.Parsing;
using System.Globalization;
using System.Net;
using Hyperscale.Det.Jobs.Targets;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Shell.Io.Ports;

namespace Hyperscale.Det.Shell.Cli.Options;

/// <summary>Options whose error messages name the option, the value and what to use instead.</summary>
internal static class OptionParsers
{
    private const string LocalUrl = "http://127.0.0.1:8400";

    private delegate bool TryParse<T>(string text, out T value);

    public static Option<int> Whole(string name, int min, int max, int absent, string description) =>
        Of(name, "N", absent, $"a whole number from {min} to {max}", description,
            (string text, out int value) =>
                int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out value)
                && value >= min && value <= max);

    public static Option<Duration> Time(
        string name, TimeSpan max, string description, Duration absent = default) =>
        Of(name, "DURATION", absent,
            string.Create(
                CultureInfo.InvariantCulture, $"{Duration.Grammar}, at most {max.TotalSeconds:0} seconds"),
            description,
            (string text, out Duration value) =>
                Duration.TryParse(text, out value) && value.ToTimeSpan() <= max);

    /// <summary>So many a second.</summary>
    public static Option<decimal> Rate(string name, int max, string description) =>
        Of(name, "N", 1m, $"a number from 0.001 to {max} with at most three decimals, such as 0.5",
            description,
            (string text, out decimal value) =>
                decimal.TryParse(
                    text, NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out value)
                && value > 0 && value <= max && value == Math.Round(value, 3));

    /// <summary>A part of 1, in thousandths.</summary>
    public static Option<int> PerMille(string name, string description) =>
        Of(name, "RATE", 0, "a number from 0 to 1 in steps of 0.001, for example 0.05", description,
            (string text, out int value) =>
            {
                var isNumber = decimal.TryParse(
                    text, NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out var part);
                value = isNumber && part is >= 0 and <= 1 ? (int)(part * 1000) : -1;
                return value >= 0 && value == part * 1000;
            });

    public static Option<IPEndPoint> EndPoint(string name, IPEndPoint absent, string description) =>
        Of(name, "ADDRESS", absent, "an IP address and port such as 127.0.0.1:8400 or [::1]:8400",
            description,
            (string text, out IPEndPoint value) =>
                IPEndPoint.TryParse(text, out value!) && value.ToString() == text);

    /// <summary>URLs of gates; the option may be repeated.</summary>
    public static Option<Uri[]> Urls(string name, string description, string example = LocalUrl) =>
        new(name)
        {
            HelpName = "URL",
            Description = description,
            Arity = ArgumentArity.OneOrMore,
            AllowMultipleArgumentsPerToken = false,
            CustomParser = result =>
                [.. result.Tokens.Select(token => Url(result, name, token.Value, example))],
        };

    public static Option<string?> Target(string name, string description) =>
        new(name)
        {
            HelpName = "URL",
            Description = description,
            CustomParser = result =>
            {
                var text = result.Tokens[0].Value.Trim();
                if (text != JobTarget.BuiltIn) Url(result, name, text, example: "http://127.0.0.1:8080");
                return text.TrimEnd('/');
            },
        };

    /// <summary>Reads an HTTP URL. Null if the text is none; the fault then says what to write.</summary>
    /// <param name="name">Of the option or variable that has the text.</param>
    public static Uri? UrlOf(string name, string text, string example, out string fault)
    {
        fault = "";
        if (Uri.TryCreate(text, UriKind.Absolute, out var url) && url.Scheme is "http" or "https") return url;
        fault = url?.Scheme is "ws" or "wss"
            ? $"{name}: write http{url.Scheme[2..]}:// in place of {url.Scheme}://, also for WebSockets"
            : $"{name}: '{text}' is not a URL; use one such as {example}";
        return null;
    }

    private static Uri Url(ArgumentResult result, string name, string text, string example = LocalUrl)
    {
        var url = UrlOf(name, text, example, out var fault);
        if (url is null) result.AddError(fault);
        return url!;
    }

    private static Option<T> Of<T>(
        string name, string helpName, T absent, string needed, string description, TryParse<T> parse) =>
        new(name)
        {
            HelpName = helpName,
            Description = description,
            DefaultValueFactory = _ => absent,
            CustomParser = result =>
            {
                var text = result.Tokens[0].Value;
                if (parse(text, out var value)) return value;
                result.AddError($"{name}: '{text}' is not allowed; use {needed}");
                return default;
            },
        };
}
