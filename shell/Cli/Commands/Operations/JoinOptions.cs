using System.CommandLine;
using System.Text.Json.Nodes;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Shell.Cli.Options;
using Hyperscale.Det.Shell.Cli.Terminal;
using Hyperscale.Det.Shell.Node.Joining;
using Hyperscale.Det.Shell.Platform;

namespace Hyperscale.Det.Shell.Cli.Commands.Operations;

/// <summary>The options of a worker that joins with a token.</summary>
internal sealed class JoinOptions
{
    private const string Variable = "HYPERSCALE_JOIN_TOKEN";

    private readonly Option<Uri[]> _gates = OptionParsers.Urls(
        "--join", "Join without a file: https:// URL of a gate. Repeat the option to name more gates",
        example: "https://10.0.0.1:8400");

    private readonly Option<string?> _token = new("--token")
    {
        HelpName = "TOKEN",
        Description = $"The join token. Other users of the host can see arguments [default: {Variable}]",
    };

    private readonly Option<string?> _name = new("--name")
    {
        HelpName = "NAME",
        Description = "The readable part of a joined worker's id [default: the host's name]",
    };

    private readonly Option<int> _cores = OptionParsers.Whole(
        "--cores", 1, JobLimits.CoresMax, 0, "Cores that a joined worker offers [default: all of the host]");

    private readonly Option<string?> _http = new("--http")
    {
        HelpName = "ADDRESS",
        Description = "Where a joined worker serves probes, such as 0.0.0.0:8401. Others get its /metrics "
            + "only with HYPERSCALE_SECURITY=open",
    };

    // The manual is made from the help, so that must not name the cores of one machine.
    public JoinOptions() => _cores.DefaultValueFactory = null;

    public IReadOnlyList<Option> All => [_gates, _token, _name, _cores, _http];

    /// <summary>Null if the worker has a file.</summary>
    /// <exception cref="CliException">The options do not fit together.</exception>
    public JoinWish? Read(ParseResult parsed, bool hasFile)
    {
        var text = parsed.GetValue(_token) ?? Environment.GetEnvironmentVariable(Variable);
        // The commands of jobs inherit the worker's variables.
        Environment.SetEnvironmentVariable(Variable, null);
        if (hasFile)
            return All.FirstOrDefault(option => parsed.GetResult(option) is { Implicit: false }) is { } extra
                ? throw Usage($"{extra.Name} cannot be used with --config")
                : null;
        if (parsed.GetValue(_gates) is not { Length: > 0 } gates)
            throw Usage("a worker needs --config FILE, or --join URL with a token");
        if (gates.FirstOrDefault(gate => gate.Scheme != Uri.UriSchemeHttps) is { } plain)
            throw Usage($"--join: '{plain}' would show the token to others; use https://");
        if (string.IsNullOrWhiteSpace(text)) throw Usage($"--join needs a token in --token or {Variable}");
        var token = JoinSecret.Parse(text)
            ?? throw Usage("the join token is not valid; use one of 101 characters that begins with hsj_");
        // Commands of jobs can have the worker's user. Its key and its token are only in its memory.
        Os.Process.HideMemory();
        var cores = parsed.GetResult(_cores) is null
            ? Os.Process.CpuTimes().UsableProcessors
            : parsed.GetValue(_cores);
        var fields = new JsonObject { ["cores"] = cores };
        if (parsed.GetValue(_http) is { } http) fields["httpListen"] = http;
        return new JoinWish(gates, token, parsed.GetValue(_name) ?? Environment.MachineName, fields);
    }

    private static CliException Usage(string message) => new(ExitCode.Usage, message);
}
