using System.CommandLine;
using System.Globalization;
using Hyperscale.Det.Shell.Cli.Options;
using Hyperscale.Det.Shell.Cli.Terminal;
using Hyperscale.Det.Shell.Cli.TestTarget;
using Hyperscale.Det.Shell.Io.Ports;

namespace Hyperscale.Det.Shell.Cli.Commands.Authoring;

internal static class TargetCommand
{
    private static readonly TimeSpan WaitMax = TimeSpan.FromMinutes(1);

    public static Command Create(CliContext context)
    {
        var port = OptionParsers.Whole(
            "--port", 0, ushort.MaxValue, 8080, "Port on 127.0.0.1; 0 picks a free port");
        var latency = OptionParsers.Time("--latency", WaitMax, "Time to wait before each response");
        var jitter = OptionParsers.Time("--jitter", WaitMax, "Random extra wait, up to this long");
        var errorRate = OptionParsers.PerMille("--error-rate", "Share of requests that get the status 503");
        var command = new DescribedCommand("target", "Run a small HTTP server to try load tests on", """
            It has a small shop for jobs with several steps, and returns 'ok' on every other path:
              POST /login          needs a user, as JSON or as a form; returns a token, also as a cookie
              GET  /products       returns a list of items
              GET  /products/ID    returns one of them
              POST /cart           needs the token and a product
              POST /pay            needs the token; without any login it returns 'ok'

            Every other path also takes a WebSocket, and returns each of its messages.

            Compare a job's result with what the server has counted: GET /stats returns all requests and
            messages, /stats/paths the requests of each path, and /stats/accounts the logins and payments of
            each account.
            Ctrl-C stops it.

            Examples:
              hyperscale target --port 8080
              hyperscale target --port 0 --latency 20ms --jitter 10ms --error-rate 0.01
            """)
        {
            port, latency, jitter, errorRate,
        };
        command.SetAction((parsed, _) => RunAsync(
            new TargetOptions(
                "127.0.0.1", parsed.GetValue(port), parsed.GetValue(latency).ToTimeSpan(),
                parsed.GetValue(jitter).ToTimeSpan(),
                parsed.GetValue(errorRate)),
            context));
        return command;
    }

    private static async Task<int> RunAsync(TargetOptions options, CliContext context)
    {
        using var interrupts = Interrupts.Listen();
        await using var target = await StartAsync(options);
        context.Out.WriteLine($"target: listening on {target.Url}");
        await interrupts.UntilAskedAsync();
        context.Out.WriteLine(string.Create(
            CultureInfo.InvariantCulture,
            $"target: served {target.Served} requests, {target.Errors} as errors")
            + (target.Messages == 0 ? "" : $"; returned {target.Messages} messages"));
        return (int)ExitCode.Ok;
    }

    /// <summary>Starts a target; an address that is taken is the user's to solve.</summary>
    public static async Task<TargetServer> StartAsync(TargetOptions options)
    {
        try
        {
            return await TargetServer.StartAsync(options, CancellationToken.None);
        }
        catch (IOException e)
        {
            throw new CliException(ExitCode.Usage, $"target: {e.Message}");
        }
    }
}
