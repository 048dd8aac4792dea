using System.CommandLine;
using System.Text;
using System.Text.Json;
using Hyperscale.Det.Decisions.IdempotentSubmissions;
using Hyperscale.Det.Jobs.JobFile;
using Hyperscale.Det.Results.LoadLimits;
using Hyperscale.Det.Shell.Cli.Client;
using Hyperscale.Det.Shell.Cli.JobFiles;
using Hyperscale.Det.Shell.Cli.Options;
using Hyperscale.Det.Shell.Cli.Reports;
using Hyperscale.Det.Shell.Cli.Terminal;
using Hyperscale.Det.Shell.Cli.Views;
using Hyperscale.Det.Shell.Node.Json;
using Hyperscale.Det.Shell.Node.Pages;

namespace Hyperscale.Det.Shell.Cli.Commands.Jobs;

internal sealed class LimitCommand
{
    private const string DefaultReport = "limit.html";

    // The key of each job adds its number and its level.
    private const int KeyLengthMax = 200;

    private const string More = """
        Runs the job in short trials of rising load, narrows the boundary down to 5%, and confirms it. A load
        is the job's rate, or its vus if it has no rate, in all workflows and datacenters together. No trial
        has more than --max. After a crossed threshold, it waits until the target takes a low load again.

        Without --gate it starts a cluster in this process, like 'run'. With --gate, repeat the command after
        a lost client: it takes up the finished trials and goes on. Ctrl-C cancels the trial and the search.

        The exit code is 0 if it found the limit or --max holds, 6 if not even --min holds, and 3 if it could
        not find out, for example because the load generators reached their own limit.

        Examples:
          hyperscale limit job.yaml --max 5000 --target http://127.0.0.1:8080
          hyperscale limit job.yaml --max 800 --step 1m --pause 30s --gate http://gate-1:8400
          hyperscale limit job.yaml --max 5000 --json | jq .held
        """;

    private readonly Argument<string> _file = SharedOptions.JobFile();
    private readonly LimitOptions _search = new();
    private readonly Option<string?> _target = SharedOptions.Target();
    private readonly JobValueOptions _values = new(changesLoad: false);
    private readonly Option<IdempotencyKey?> _key = SharedOptions.Key();
    private readonly Option<bool> _json = SharedOptions.Json("Print only the result, as JSON");
    private readonly JobCluster _cluster = new();

    private readonly Option<string[]> _reports = new("--report")
    {
        HelpName = "FILE",
        Description = "Write the result to this file, which ends with .html or .json. Repeat the option for "
            + $"more files [default: {DefaultReport}]",
    };

    public static Command Create(CliContext context, Option<bool> verbose)
    {
        var limit = new LimitCommand();
        limit._key.Description = "Name the search, so that another machine can take it up [default: this "
            + "machine remembers a new key until the search ends]";
        var command = new DescribedCommand("limit", "Find the highest load at which thresholds hold", More)
        {
            limit._file,
        };
        limit._search.AddTo(command);
        Option[] options = [limit._target, limit._key, limit._reports, limit._json];
        foreach (var option in options) command.Add(option);
        limit._values.AddTo(command);
        limit._cluster.AddTo(command);
        command.SetAction((parsed, _) =>
            limit.RunAsync(parsed, context with { IsVerbose = parsed.GetValue(verbose) }));
        return command;
    }

    private async Task<int> RunAsync(ParseResult parsed, CliContext context)
    {
        using var interrupts = Interrupts.Listen(ExitCode.JobCancelled);
        if (parsed.GetValue(_key)?.Text.Length > KeyLengthMax)
            throw new CliException(
                ExitCode.Usage, $"--idempotency-key: is too long; use at most {KeyLengthMax} characters");
        var file = LocalJob.Open(parsed.GetRequiredValue(_file), _values.Read(parsed));
        await using var ours = await _cluster.StartTargetAsync(parsed, file, parsed.GetValue(_target));
        var target = ours?.Url ?? parsed.GetValue(_target);
        var plan = LimitPlan.Of(file, target, _search.Read(parsed), context);
        var paths = parsed.GetValue(_reports) is { Length: > 0 } named ? named : [DefaultReport];
        var reports = paths.Select(path => (Path: path, Format: FormatOf(path))).ToList();
        foreach (var path in paths) ReportFile.Probe(path);

        var isJson = parsed.GetValue(_json);
        var view = new LimitView(plan.Jobs, isJson ? context with { Out = TextWriter.Null } : context);
        view.Begin(plan.Config, plan.Length);
        var use = new JobCluster.Use(plan.Spec, target, isJson, interrupts, context);
        return await _cluster.UseAsync(parsed, use, async client =>
        {
            var bookmark = BookmarkOf(parsed, plan, context);
            var result = await new LimitRun(plan, bookmark, view, client, interrupts, context)
            {
                IsKeyShared = parsed.GetValue(_key) is not null && _cluster.GatesOf(parsed) is not null,
            }.SearchAsync();
            if (ours is not null)
                result = result with { Notes = [.. result.Notes, ConclusionText.TestTarget] };
            if (isJson) context.Out.Write(AsJson(result));
            foreach (var (path, format) in reports) ReportFile.Write(path, format(result));
            bookmark.Remove();
            view.End(result, paths);
            return (int)CodeOf(result.Outcome);
        });
    }

    private SearchBookmark BookmarkOf(ParseResult parsed, LimitPlan plan, CliContext context)
    {
        var given = parsed.GetValue(_key);
        var key = given ?? ClientKeys.OfUser().Next(context.WriteError);
        if (_cluster.GatesOf(parsed) is not { } gates) return new SearchBookmark(key, context.WriteError);
        // The job as it is shown has no secrets, so the name of the bookmark tells nothing about them.
        var command = $"{given}\n{string.Join(' ', gates.Select(GateClient.Name))}\n{plan.Config}\n"
            + Encoding.UTF8.GetString(ShownJob.Of(plan.Spec));
        var bookmark = SearchBookmark.Open(
            Path.Combine(ClientKeys.StateDirectory(), "searches"), command, key, context.Time.GetUtcNow(),
            context.WriteError);
        if (bookmark.IsTakenUp)
            context.WriteError("going on with a search that did not end; to start again, add a new "
                + "--idempotency-key");
        return bookmark;
    }

    private static Func<LimitJson, string> FormatOf(string path) =>
        Path.GetExtension(path).ToUpperInvariant() switch
        {
            ".HTML" or ".HTM" => LimitPage.Write,
            ".JSON" => AsJson,
            _ => throw new CliException(
                ExitCode.Usage, $"the format of {path} is unknown; use a name that ends with .html or .json"),
        };

    private static string AsJson(LimitJson result) =>
        JsonSerializer.Serialize(result, ApiJson.Indented.LimitJson) + "\n";

    private static ExitCode CodeOf(LimitOutcome outcome) => outcome switch
    {
        LimitOutcome.TargetLimit or LimitOutcome.MaximumHolds => ExitCode.Ok,
        LimitOutcome.NothingHolds => ExitCode.ThresholdCrossed,
        LimitOutcome.Cancelled => ExitCode.JobCancelled,
        LimitOutcome.GeneratorLimit or LimitOutcome.NotRecovered or LimitOutcome.Unsteady
            or LimitOutcome.Failed or LimitOutcome.Undecided => ExitCode.JobFailed,
    };
}
