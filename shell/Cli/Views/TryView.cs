using System.Text;
using System.Text.Unicode;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Jobs.Scenarios;
using Hyperscale.Det.Jobs.Scenarios.Http;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Load.Meters;
using Hyperscale.Det.Results;
using Hyperscale.Det.Shell.Cli.Terminal;
using Hyperscale.Det.Shell.Load.Generator.Sockets;

namespace Hyperscale.Det.Shell.Cli.Views;

/// <summary>Prints one run through a workflow as it goes: a line for each step, and the details of a request
/// that fails. With <c>--verbose</c>, every request has its details.</summary>
/// <param name="folder">Of the job file.</param>
internal sealed class TryView(WorkflowSpec workflow, string folder, bool isVerbose, CliContext context)
{
    private const int BodyLengthMax = 1000;
    private const int UrlLengthMax = 60;

    private readonly IReadOnlyList<StepSpec> _steps = workflow.Scenario?.Steps ?? [];
    private readonly SortedDictionary<int, TriedStep> _unprinted = [];
    private readonly HashSet<int> _failed = [];
    private int _last = -1;

    public void Begin() => Line(workflow.IsOnce ? workflow.Name : $"workflow '{workflow.Name}'");

    public void Show(SeenRequest seen)
    {
        if (seen.IsAsset)
        {
            ShowAsset(seen);
            return;
        }

        if (!isVerbose)
        {
            ShowBriefly(seen);
            return;
        }

        Pass(FirstBeside(seen.Step));
        Line("");
        Line(seen.Step == _last ? $"{NameOf(seen.Step)}, next request" : NameOf(seen.Step));
        _last =
            _steps.ElementAtOrDefault(seen.Step)?.IsParallel == true ? Math.Max(_last, seen.Step) : seen.Step;
        ShowDetails(seen);
    }

    /// <summary>Returns how many steps have failed.</summary>
    public int End(AttemptStats stats)
    {
        PrintSteps(_last);
        var unsent = stats.ErrorKinds.Where(kind => _failed.Count == 0 && IsUnsent(kind.Kind)).ToList();
        foreach (var kind in unsent) Line($"  failed: {kind.Kind}");
        if (unsent.Count > 0) _failed.Add(_last + 1);
        Pass(_steps.Count);
        PrintSteps(_steps.Count);
        foreach (var group in stats.Groups.Where(group => group.Latency.Count > 0))
            Line($"group '{group.Name}': {Words(group.Latency.Mean)}");
        foreach (var note in stats.Notes) Line($"note: {note.Sentence}");
        if (isVerbose) Line("");
        return _failed.Count;
    }

    // A step that can send more requests gets its line once the run has left it.
    private void ShowBriefly(SeenRequest seen)
    {
        // Of the parallel requests of a step, the first failure tells enough.
        if (_failed.Contains(seen.Step) && _steps.ElementAtOrDefault(seen.Step)?.IsParallel == true) return;

        Pass(seen.Step);
        _last = Math.Max(_last, seen.Step);
        if (!_unprinted.TryGetValue(seen.Step, out var tried)) _unprinted[seen.Step] = tried = new();
        tried.Add(seen);
        if (seen.Error is not null)
        {
            _unprinted.Remove(seen.Step);
            PrintSteps(FirstBeside(seen.Step) - 1);
            var which = tried.Requests > 1 ? $" at its request {Figures.Count(tried.Requests)}" : "";
            Screen.Line(new ShownLine($"{NameOf(seen.Step)} failed{which}", "failed"), context);
            ShowDetails(seen);
        }
        else if (_steps.Count == 0 || (IsSentOnce(_steps[seen.Step]) && !IsRedirect(seen)))
        {
            // The line of a page waits for its assets.
            var hasAssets = _steps.ElementAtOrDefault(seen.Step)?.Request.AssetHosts is not null;
            PrintSteps(hasAssets ? seen.Step - 1 : seen.Step);
        }
    }

    private static bool IsSentOnce(StepSpec step) =>
        step.Repeat == 1
            && step.Loops.All(loop => loop is { Name: not null, HasRounds: false, Parallel: false });

    // The responses of parallel steps come in any order.
    private int FirstBeside(int step) =>
        _steps.ElementAtOrDefault(step)?.Loops.FirstOrDefault(loop => loop.Parallel) is { } group
            ? _steps.TakeWhile(one => one.Loops.All(loop => loop.Number != group.Number)).Count()
            : step;

    private void ShowAsset(SeenRequest seen)
    {
        var line = $"  {seen.Error ?? "asset"}: {seen.Method} {seen.Url}";
        if (isVerbose) Line(seen.Error is null ? $"{line}, {ResponseOf(seen)}" : line);
        else if (_unprinted.TryGetValue(seen.Step, out var page))
            page.AddAsset(seen.Error is null ? null : line);
    }

    private void PrintSteps(int last)
    {
        foreach (var (step, tried) in _unprinted.Where(one => one.Key <= last).ToList())
        {
            _unprinted.Remove(step);
            if (tried.Last is not { } seen)
            {
                Line(tried.WhyNot);
                continue;
            }

            var start = tried.Requests > 1 ? $"{Figures.Count(tried.Requests)} requests, the last: " : "";
            var request = seen.Method == "" ? "" : $"{seen.Method} {Figures.Clipped(seen.Url, UrlLengthMax)}";
            var what = string.Join(", ", new[] { request, ResponseOf(seen) }.Where(part => part != ""));
            var word = tried.SoftFailures.Count == 0 ? "ok" : "failed a soft check";
            Line($"{NameOf(step)} {word}: {start}{what}".TrimEnd(':', ' '));
            foreach (var rule in tried.SoftFailures) Line($"  {rule.Name}: {Words(rule)}");
            if (tried.Assets > 0) Line($"  and {Figures.Counted(tried.Assets, "request")} for assets");
            tried.FailedAssets.ForEach(Line);
        }
    }

    private void ShowDetails(SeenRequest seen)
    {
        ShowRequest(seen);
        ShowResponse(seen);
        if (seen.Phases.Count > 0) Line($"  time: {string.Join(", ", seen.Phases.Select(Words))}");
        foreach (var rule in seen.Rules) Line($"  {rule.Name}: {Words(rule)}");
        if (seen.Error is not null) ShowError(seen);
        else if (_steps.Count > 0 && _steps[seen.Step].Think is { } think && !IsRedirect(seen))
            Line("  think: " + (think.Value?.Written
                ?? (think.From == think.To ? $"{think.From}" : $"{think.From} to {think.To}")));
    }

    private static bool IsUnsent(string kind) =>
        kind.StartsWith(RequestErrors.NotSent, StringComparison.Ordinal);

    private bool IsRedirect(SeenRequest seen) =>
        _steps[seen.Step].Request.Redirects > 0 && Redirect.IsStatus(seen.Status ?? 0);

    private static string Words(RuleOutcome rule) =>
        !rule.Holds ? $"expected {rule.Expected}, got {rule.Actual}"
        : rule.Name.StartsWith("extract ", StringComparison.Ordinal) ? $"\"{rule.Actual}\""
        : "ok";

    private static string Words((Phase Phase, Duration Length) one) =>
        $"{PhaseNames.Of(one.Phase)} {Words(one.Length)}";

    private static string Words(Duration time) => $"{Figures.Milliseconds(time.Nanoseconds / 1_000_000m)} ms";

    // Names the steps before this one that sent nothing.
    private void Pass(int step)
    {
        foreach (var (index, passed) in _steps.Index().Take(step).Skip(_last + 1))
        {
            var why = _failed.Count > 0
                ? $"{NameOf(index)} was not reached"
                : $"{NameOf(index)} was skipped: {WhySkipped(passed)}";
            if (isVerbose)
            {
                Line("");
                Line(why);
            }
            else
            {
                // A later round of a loop can still send it.
                _unprinted[index] = new TriedStep { WhyNot = why };
            }
        }
    }

    private string NameOf(int step) =>
        _steps.Count == 0 ? "request" : $"{(_steps[step].IsSetup ? "setup " : "")}step '{_steps[step].Name}'";

    private static string WhySkipped(StepSpec step)
    {
        var ifs = string.Join(", ", step.Conditions.Select(condition => $"if {condition.Written}"));
        return step.Loops.Any(loop => loop.ForEach is not null)
                ? "forEach had no item" + (ifs == "" ? "" : $" with: {ifs}")
            : step.Branch is null ? ifs
            : "this iteration chose another list" + (ifs == "" ? "" : $", or because of: {ifs}");
    }

    private void ShowRequest(SeenRequest seen)
    {
        if (seen.Method != "") Line($"  > {seen.Method} {seen.Url}");
        foreach (var header in seen.RequestHeaders) Line($"  > {header}");
        var body = seen.RequestBody.Span;
        if (!body.IsEmpty) Line("  >");
        if (Utf8.IsValid(body)) Body("  > ", Encoding.UTF8.GetString(body), body.Length);
        else Line($"  > ({body.Length} bytes that are not text)");
        foreach (var message in seen.Messages) Body("  > message: ", message, message.Length);
    }

    private static string ResponseOf(SeenRequest seen) => seen.Latency is not { } latency
        ? ""
        : (seen.Status is { } status ? $"status {status}" : seen.BodyBytes > 0 ? "message" : "done")
            + $" after {Figures.Milliseconds(latency.Nanoseconds / 1_000_000m)} ms";

    private void ShowResponse(SeenRequest seen)
    {
        if (seen.Latency is null) return;
        Line($"  < {ResponseOf(seen)}");
        foreach (var header in seen.Headers) Line($"  < {header}");
        if (seen.Body != "" && seen.Status is not null) Line("  <");
        if (seen.Body.Contains('\0', StringComparison.Ordinal))
            Line($"  < ({seen.BodyBytes} bytes that are not text)");
        else Body("  < ", seen.Body, seen.BodyBytes);
    }

    private static string? AdviceFor(string error) => error switch
    {
        TlsErrors.UnknownAuthority => "for a certificate of your own, set tls.ca or tls.unchecked in the job",
        TlsErrors.WrongName => "use a name of the certificate in the URL, or in the header Host",
        TlsErrors.NoTls => "use http:// in place of https://, or another port",
        _ when error.StartsWith(TlsErrors.Alert, StringComparison.Ordinal) =>
            "if the server wants a client certificate, check tls.certificate and tls.key in the job",
        _ => null,
    };

    private void ShowError(SeenRequest seen)
    {
        _failed.Add(seen.Step);
        Line($"  failed: {seen.Error}");
        if (AdviceFor(seen.Error!) is { } advice) Line($"  {advice}");
        if (seen.Method == "") return;
        var timeout = _steps.Count == 0 ? workflow.Http!.Timeout : _steps[seen.Step].Request.Timeout;
        var curl = CurlLine.Of(seen, workflow.Scenario, folder, timeout);
        // cmd and PowerShell read quotes differently, and could take a value of the target for a command.
        var again = $"send this request again {(OperatingSystem.IsWindows() ? "in Git Bash " : "")}with:";
        Line(JobSecrets.In(workflow.Scenario).Any() && curl.Contains(JobMask.Text, StringComparison.Ordinal)
            ? $"  put the secrets in place of {JobMask.Text}, and {again}"
            : $"  {again}");
        context.Out.WriteLine($"    {curl}");
    }

    private void Body(string mark, string text, long bytes)
    {
        if (text == "") return;
        var shown = isVerbose ? text : ClippedText.Of(text, BodyLengthMax);
        foreach (var line in shown.TrimEnd('\r', '\n').Split('\n')) Line($"{mark}{line.TrimEnd('\r')}");
        // A charset such as UTF-16 has more bytes for the same text.
        if (shown.Length < text.Length || (bytes > 2000 && Encoding.UTF8.GetByteCount(text) < bytes))
            Line($"{mark}... ({bytes} bytes in all)");
    }

    private void Line(string text) => context.Out.WriteLine(Figures.Clean(text));

    /// <summary>What a step has sent so far.</summary>
    private sealed class TriedStep
    {
        /// <summary>The line for a step that sent nothing.</summary>
        public string WhyNot { get; init; } = "";

        public int Requests { get; private set; }

        public SeenRequest? Last { get; private set; }

        /// <summary>The first failure of each check that lets the run go on.</summary>
        public List<RuleOutcome> SoftFailures { get; } = [];

        public int Assets { get; private set; }

        public List<string> FailedAssets { get; } = [];

        /// <param name="failure">Null if it was loaded.</param>
        public void AddAsset(string? failure)
        {
            Assets++;
            if (failure is not null && !FailedAssets.Contains(failure)) FailedAssets.Add(failure);
        }

        public void Add(SeenRequest seen)
        {
            (Requests, Last) = (Requests + 1, seen);
            foreach (var rule in seen.Rules.Where(rule => !rule.Holds))
                if (!SoftFailures.Exists(known => known.Name == rule.Name)) SoftFailures.Add(rule);
        }
    }
}
