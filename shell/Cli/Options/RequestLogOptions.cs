using System.CommandLine;
using System.CommandLine.Parsing;
using Hyperscale.Det.Shell.Cli.Reports;
using Hyperscale.Det.Shell.Cli.Terminal;

namespace Hyperscale.Det.Shell.Cli.Options;

/// <summary>The options that ask for a file with single requests.</summary>
internal sealed class RequestLogOptions
{
    private readonly Option<string?> _requests = new("--requests")
    {
        HelpName = "FILE",
        Description = "Write each request to this file, as JSON Lines",
    };

    private readonly Option<string?> _failures = new("--failures")
    {
        HelpName = "FILE",
        Description = "Write only each failed request to this file",
    };

    public void AddTo(Command command)
    {
        command.Add(_requests);
        command.Add(_failures);
        command.Validators.Add(result =>
        {
            var (all, failed) = (result.GetResult(_requests), result.GetResult(_failures));
            if (all is not null && failed is not null)
                result.AddError("--requests and --failures exclude each other; use one of them");
            else if ((all ?? failed) is { } given && SharedOptions.HasGates(command)
                && result.GetResult("--gate") is OptionResult { Implicit: false })
                result.AddError(
                    $"{given.Option.Name} cannot be used with --gate: workers send only sums to gates");
        });
    }

    /// <summary>Null if the user wants none.</summary>
    /// <exception cref="CliException">The file cannot be written.</exception>
    public RequestLogFile? Open(ParseResult parsed, CliContext context)
    {
        if ((parsed.GetValue(_requests) ?? parsed.GetValue(_failures)) is not { } path) return null;

        ReportFile.Probe(path);
        return new RequestLogFile(path, wantsOnlyFailures: parsed.GetValue(_requests) is null, context);
    }
}
