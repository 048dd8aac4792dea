using System.CommandLine;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Jobs.Scenarios;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Shell.Cli.JobFiles;
using Hyperscale.Det.Shell.Cli.Terminal;

namespace Hyperscale.Det.Shell.Cli.Options;

/// <summary>The load of <c>run URL</c>, which tests one address without a job file.</summary>
internal sealed partial class UrlJobOptions
{
    private const int RateMax = 1_000_000;

    private readonly Option<int> _vus = OptionParsers.Whole(
        "--vus", 1, JobLimits.VusMax, 1, "With a URL: users who each send one request after the other");

    private readonly Option<decimal> _rate = OptionParsers.Rate(
        "--rate", RateMax, "With a URL: requests a second, such as 50 or 0.5, in place of --vus");

    private readonly Option<string[]> _headers = new("--header", "-H")
    {
        HelpName = "'NAME: VALUE'",
        Description = "With a URL: a header of each request. Repeat it for more",
        Arity = ArgumentArity.OneOrMore,
    };

    private readonly Option<Duration> _duration = OptionParsers.Time(
        "--duration", TimeSpan.FromDays(1), "With a URL: how long the load lasts", Duration.FromSeconds(10));

    public UrlJobOptions() => _rate.DefaultValueFactory = null;

    private Option[] All => [_vus, _rate, _duration, _headers];

    public void AddTo(Command command)
    {
        foreach (var option in All) command.Add(option);
    }

    /// <summary>Null if the argument is not a URL.</summary>
    /// <exception cref="CliException">The options do not fit the argument.</exception>
    public LocalJob? JobOf(string argument, ParseResult parsed, JobChanges changes)
    {
        var given = Array.FindAll(All, option => parsed.GetResult(option) is { Implicit: false });
        if (!argument.Contains("://", StringComparison.Ordinal))
        {
            if (LooksLikeAddress().IsMatch(argument) && !File.Exists(argument))
                throw new CliException(
                    ExitCode.Usage, $"'{argument}' is no file; for a URL, write http://{argument}");
            return given is [var first, ..]
                ? throw new CliException(
                    ExitCode.Usage,
                    $"{first.Name} is only for a URL, which begins with http:// or https://; a job file has "
                    + "its own load")
                : null;
        }

        if (given.Contains(_vus) && given.Contains(_rate))
            throw new CliException(ExitCode.Usage, "--vus and --rate exclude each other; use one of them");
        var url = OptionParsers.UrlOf("run", argument, "http://127.0.0.1:8080/", out var fault)
            ?? throw new CliException(ExitCode.Usage, fault);

        var isRate = given.Contains(_rate);
        var request = new JsonObject { ["url"] = url.AbsoluteUri };
        if (parsed.GetValue(_headers) is [_, ..] headers) request["headers"] = ReadHeaders(headers);
        var workflow = new JsonObject
        {
            ["name"] = "get",
            ["kind"] = "http",
            [isRate ? "rate" : "vus"] = isRate ? parsed.GetValue(_rate) : parsed.GetValue(_vus),
            ["duration"] = $"{parsed.GetValue(_duration)}",
            ["http"] = request,
        };
        // Without a threshold, one response would be enough to pass.
        var job = new JsonObject
        {
            ["name"] = "url",
            ["thresholds"] = new JsonArray("errorRate < 0.01"),
            ["workflows"] = new JsonArray(workflow),
        };
        return LocalJob.Of("run", job, changes);
    }

    // No message quotes a value, because it can be a token.
    private static JsonObject ReadHeaders(string[] lines)
    {
        var headers = new JsonObject(new JsonNodeOptions { PropertyNameCaseInsensitive = true });
        foreach (var line in lines)
        {
            if (line.Split(':', 2, StringSplitOptions.TrimEntries) is not [not "" and var name, var value])
                throw new CliException(
                    ExitCode.Usage, "--header: has no name before a ':'; use -H 'Accept: text/html'");
            // The value is sent as it was typed.
            if (!headers.TryAdd(name, TextTemplate.Literal(value).Written))
                throw new CliException(ExitCode.Usage, $"--header: {name} comes twice; join its values");
        }

        return headers;
    }

    [GeneratedRegex(@"^([\w.-]+:\d+|localhost|www\.[\w.-]+|\d+(\.\d+){3})(/|$)")]
    private static partial Regex LooksLikeAddress();
}
