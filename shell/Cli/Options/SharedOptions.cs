using System.CommandLine;
using System.CommandLine.Completions;
using Hyperscale.Det.Decisions.IdempotentSubmissions;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Shell.Cli.Client;
using Hyperscale.Det.Shell.Cli.Terminal;

namespace Hyperscale.Det.Shell.Cli.Options;

/// <summary>Options and arguments that several commands take.</summary>
internal static class SharedOptions
{
    private const int JobsOffered = 20;
    private const string GatesVariable = "HYPERSCALE_GATE";

    /// <summary>How long a shell waits for the ids of jobs.</summary>
    private static readonly TimeSpan CompletionMax = TimeSpan.FromMilliseconds(300);

    private static readonly Uri DefaultGate = new("http://127.0.0.1:8400");

    public static Option<Uri[]> Gates() => OptionParsers.Urls(
        "--gate", "URL of a gate. Repeat the option to name more gates; the next one is used if one does not "
        + $"answer [default: {GatesVariable}, or http://127.0.0.1:8400]");

    /// <summary>Every command with <c>--gate</c> gets it.</summary>
    public static readonly Option<string?> Authority = new("--ca")
    {
        HelpName = "FILE",
        Description = "Certificate authority of the gates; that of a target is http.tls.ca in the job file "
            + $"[default: {GateTrust.Variable}, or those of this system]",
    };

    public static bool HasGates(Command command) => command.Options.Any(option => option.Name == "--gate");

    public static Option<Uri[]> GatesOrNone() => OptionParsers.Urls(
        "--gate", "Use a running cluster: URL of a gate. Repeat the option to name more gates "
        + "[default: start a new cluster]");

    public static Option<string?> Target() =>
        OptionParsers.Target(
            "--target", "URL to put load on, or builtin for a test server; replaces ${TARGET} in the job");

    public static Option<IdempotencyKey?> Key() => new("--idempotency-key")
    {
        HelpName = "KEY",
        Description = "Submitting again with the same key returns the same job "
            + "[default: a new key each time]",
        CustomParser = result =>
        {
            if (IdempotencyKey.TryParse(result.Tokens[0].Value, out var key)) return key;
            result.AddError(
                $"--idempotency-key: '{result.Tokens[0].Value}' is not allowed; "
                + $"use {IdempotencyKey.Grammar}");
            return null;
        },
    };

    public static Option<bool> Json(string description) => new("--json") { Description = description };

    public static Option<string[]> Reports() => new("--report")
    {
        HelpName = "FILE",
        Description = $"Also write the result to this file, which ends with {ReportFile.Formats}. Repeat the "
            + "option for more files",
    };

    public static Argument<string> JobFile() => new("JOB")
    {
        Description = "The job file, in YAML or JSON",
    };

    public static Argument<string[]> JobFiles() => new("JOB")
    {
        Description = "One or more job files, in YAML or JSON",
        Arity = ArgumentArity.OneOrMore,
    };

    public static Argument<JobId> JobId() => new("ID")
    {
        // Help asks too, without a line to complete.
        CompletionSources =
        {
            asked => asked is TextCompletionContext line ? KnownJobs(line.ParseResult) : [],
        },
        Description = "The job's id; 'submit' and 'jobs' print it",
        CustomParser = result =>
        {
            var text = result.Tokens[0].Value;
            if (Kernel.JobId.TryParse(text, out var id)) return id;
            result.AddError($"'{text}' is not a job id; use one such as 012-0000000042");
            return default;
        },
    };

    /// <summary>The newest jobs, for a shell that completes an id; none if no gate answers at once.</summary>
    private static IEnumerable<CompletionItem> KnownJobs(ParseResult parsed)
    {
        try
        {
            using var client = Client(parsed, parsed.GetValue<Uri[]>("--gate"), CliContext.OfProcess());
            using var soon = new CancellationTokenSource(CompletionMax);
            return client.ListAsync(JobsOffered, soon.Token).GetAwaiter().GetResult().Jobs
                .Select(job => new CompletionItem(job.Id.ToString()));
        }
        catch (Exception e) when (e is CliException or OperationCanceledException)
        {
            return [];
        }
    }

    /// <summary>The gates that were named, or the one that a cluster of <c>dev</c> has.</summary>
    public static GateClient Client(this ParseResult parsed, Option<Uri[]> gates, CliContext context) =>
        Client(parsed, parsed.GetValue(gates), context);

    private static GateClient Client(ParseResult parsed, Uri[]? gates, CliContext context) => new(
        gates is { Length: > 0 } ? gates : DefaultGates(), context.Time,
        GateTrust.Of(parsed.GetValue(Authority)), context.Token);

    private static Uri[] DefaultGates() =>
        Environment.GetEnvironmentVariable(GatesVariable)?.Split(',', StringSplitOptions.RemoveEmptyEntries)
            is { Length: > 0 } texts
            ? [.. texts.Select(text => GateOf(GatesVariable, text))]
            : [DefaultGate];

    /// <param name="source">Names the setting that has the text.</param>
    public static Uri GateOf(string source, string text) =>
        OptionParsers.UrlOf(source, text.Trim(), $"{DefaultGate}", out var fault)
        ?? throw new CliException(ExitCode.Usage, fault);
}
