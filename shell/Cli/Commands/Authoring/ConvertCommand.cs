using System.CommandLine;
using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Jobs.JobFile;
using Hyperscale.Det.Jobs.JobFile.Json;
using Hyperscale.Det.Jobs.Targets;
using Hyperscale.Det.Shell.Cli.JobFiles;
using Hyperscale.Det.Shell.Cli.JobFiles.Import;
using Hyperscale.Det.Shell.Cli.JobFiles.Import.Recordings;
using Hyperscale.Det.Shell.Cli.Options;
using Hyperscale.Det.Shell.Cli.Terminal;
using Hyperscale.Det.Shell.Node.Json;

namespace Hyperscale.Det.Shell.Cli.Commands.Authoring;

internal static class ConvertCommand
{
    private const int BytesMax = 256 * 1024 * 1024;
    private const string StandardInput = "standard input";

    private const string Help = """
        A browser saves its requests as a HAR file, in the network tab of its developer tools. It also
        copies a request as a curl command. Each request becomes a step that sends the same, and pauses
        become think times. Tokens and ids from responses become extracts, and assets fold into their page.
        What cannot be kept is told, here and as a comment in the job file.

        If the job is not valid, or lacks a curl command's request or data, the command still writes it, and
        exits with 2.

        Examples:
          hyperscale convert shop.har --out shop.yaml
          hyperscale convert -- curl http://127.0.0.1:8080/cart -d product=3
          xclip -o | hyperscale convert --out job.yaml
        """;

    public static Command Create(CliContext context)
    {
        var source = new Argument<string[]>("FILE")
        {
            Description = "A HAR file, or a file with curl commands; - or nothing reads standard input",
            Arity = ArgumentArity.ZeroOrMore,
        };
        var output = new Option<string?>("--out")
        {
            HelpName = "JOB",
            Description = "File to write; .json for JSON [default: print YAML]",
        };
        var target = new Option<string?>("--target-host")
        {
            HelpName = "HOST",
            Description = "Requests to this host go to ${TARGET} [default: the first host]",
        };
        var hosts = new Option<string[]>("--host")
        {
            HelpName = "HOST",
            Description = "Also keep requests of a HAR file to this host; can be repeated",
            DefaultValueFactory = _ => [],
        };
        var isStaticLeftOut = new Option<bool>("--no-static")
        {
            Description = "Leave out images, styles, scripts and fonts of a HAR file",
        };
        var shell = new Option<ShellKind?>("--shell")
        {
            HelpName = "bash|cmd|powershell",
            Description = "The shell that the curl commands are quoted for [default: told from the text]",
        };
        var command = new DescribedCommand(
            "convert", "Make a job file from a recording or curl command", Help)
        {
            source, output, target, hosts, isStaticLeftOut, shell,
        };
        command.SetAction(parsed =>
        {
            var folder = new JobFolder(Environment.CurrentDirectory, parsed.GetValue(output));
            var job = new ConvertedJob(folder) { TargetHost = parsed.GetValue(target) };
            var choice =
                new RecordingChoice(parsed.GetRequiredValue(hosts), parsed.GetValue(isStaticLeftOut));
            var name = Convert(parsed.GetValue(source) ?? [], choice, parsed.GetValue(shell), job);
            return (int)Finish(job, name, parsed.GetValue(output), context);
        });
        return command;
    }

    /// <summary>Converts a saved HAR file or text with curl commands.</summary>
    /// <param name="shell">Null to tell it from the text.</param>
    /// <exception cref="CliException">It is neither.</exception>
    internal static void Convert(
        byte[] saved, string name, RecordingChoice choice, ShellKind? shell, ConvertedJob job)
    {
        if (SavedText.ToUtf8(saved, out var fault) is not { } utf8)
            throw new CliException(ExitCode.Usage, $"{name}: {fault}");
        if (utf8.Span.TrimStart(" \t\r\n"u8) is not [(byte)'{', ..])
        {
            CurlCommand.Convert(ShellWords.Split(Encoding.UTF8.GetString(utf8.Span), shell, job), job);
            if (job.StepCount == 0 && utf8.Span.IndexOf("\"entries\""u8) >= 0)
                throw new CliException(
                    ExitCode.Usage, $"{name}: is not a HAR file; remove what is before {{");
            TellOfUnused(choice, job);
            return;
        }

        using var document = JsonText.Parse(saved, out fault)
            ?? throw new CliException(ExitCode.Usage, $"{name}: {fault}");
        if (!HarFile.TryConvert(document.RootElement, choice, job))
            throw new CliException(ExitCode.Usage, $"{name}: is not a HAR file; it has no log.entries");
        if (shell is not null) job.Note("ignored --shell, which is for curl commands");
    }

    /// <summary>Converts what the arguments name, and returns its name.</summary>
    private static string Convert(string[] source, RecordingChoice choice, ShellKind? shell, ConvertedJob job)
    {
        if (source is [var first, _, ..])
        {
            if (!CurlCommand.Is(first))
                throw new CliException(
                    ExitCode.Usage, $"'{first}' is not a curl command; convert takes one, or one file");
            var command = new ShellCommand();
            command.Words.AddRange(source);
            CurlCommand.Convert([command], job);
            TellOfUnused(choice, job);
            return "curl";
        }

        var name = source is [not "-" and var file] ? file : StandardInput;
        Convert(Read(source is [not "-"] ? name : null), name, choice, shell, job);
        return name;
    }

    private static void TellOfUnused(RecordingChoice choice, ConvertedJob job)
    {
        if (choice.Hosts.Count > 0 || choice.IsStaticLeftOut)
            job.Note("ignored --host and --no-static, which are for HAR files");
    }

    private static ExitCode Finish(ConvertedJob job, string name, string? output, CliContext context)
    {
        var json = job.ToJson(name == StandardInput ? "converted" : Path.GetFileNameWithoutExtension(name));
        var passwords = TypedPasswords.TakeFrom(json, output);
        if (passwords.Count > 0) job.Note(DescribePasswords(passwords, output));
        foreach (var note in job.Notes) context.WriteError(note);
        if (job.StepCount == 0) throw new CliException(ExitCode.Usage, $"{name}: has no request to convert");
        var (faults, questions) = Review(json, passwords);
        faults.Concat(questions).ToList().ForEach(context.WriteError);
        // JSON gets no comments, so that other programs can read it.
        var isJson = Path.GetExtension(output ?? "").Equals(".json", StringComparison.OrdinalIgnoreCase);
        var text = isJson
            ? $"{json.ToJsonString(Readable)}\n"
            : YamlWriter.Write(json, [.. job.Notes, .. job.Remarks, .. faults, .. questions]);
        foreach (var remark in isJson ? job.Remarks : []) context.WriteError(remark);
        var isTooLarge = Encoding.UTF8.GetByteCount(text) > JobLimits.SpecBytesMax;
        if (isTooLarge)
            context.WriteError("the job file is larger than 1 MiB; move bodies into files, or remove steps");
        if (output is null) context.Out.Write(text);
        else
        {
            NewFile.Write(output, text);
            job.Folder.Write();
            if (passwords.Count > 0) SecretsFile.Write(output, passwords);
            context.Out.WriteLine(questions.Count > 0
                ? $"{output}: written, but it does not run until you have decided"
                : $"{output}: written; check it with: hyperscale validate {output}");
        }

        if (faults.Count > 0 || isTooLarge)
            throw new CliException(ExitCode.Usage, "the job cannot run yet; correct what is named above");
        if (job.HasLoss)
            throw new CliException(
                ExitCode.Usage, "the job lacks a request or its data; add what was left out, as named above");
        return ExitCode.Ok;
    }

    private static string DescribePasswords(
        IEnumerable<(string Name, string Value)> passwords, string? output)
    {
        var names = string.Join(" and ", passwords.Select(password => password.Name));
        if (output is null) return $"left the passwords out of the job; set {names} in the environment";

        var file = Path.GetFileName(SecretsFile.PathOf(output));
        return $"the passwords are in {file}, which git ignores; elsewhere, set {names} in the environment";
    }

    /// <summary>What is wrong with the job, and what only its user can decide.</summary>
    private static (List<string> Faults, List<string> Questions) Review(
        JsonObject job, IEnumerable<(string Name, string Value)> passwords)
    {
        var decided = job.DeepClone().AsObject();
        var questions = new List<string>();
        foreach (var step in ConvertedJob.ListRequests(decided["workflows"]![0]!["steps"]!.AsArray()))
        {
            var request = $"{step["method"] ?? "GET"} {RawText.Shown($"{step["url"]}")}";
            if (step.Remove("undecided", out var question))
                questions.Add($"undecided: {request}: {question}");
        }

        if (questions.Count > 0)
            questions.Add("the job runs once you have checked these steps, and removed their 'undecided'");
        var faults = FaultsOf(decided, passwords);
        return (faults.ConvertAll(fault => $"correct {fault.Path}: it {fault.Message}"), questions);
    }

    private static List<JobFault> FaultsOf(JsonObject job, IEnumerable<(string Name, string Value)> passwords)
    {
        var faults = new List<JobFault>();
        var values = new ClientValues([], passwords.ToDictionary().GetValueOrDefault);
        var file = values.Fill(Encoding.UTF8.GetBytes(job.ToJsonString(Readable)), faults);
        JobSpecReader.Read(file, JobSpecReader.NeedsTarget(file) ? JobTarget.StandIn : null, faults);
        return faults;
    }

    private static byte[] Read(string? file)
    {
        try
        {
            using var stream = file is null ? Console.OpenStandardInput() : File.OpenRead(file);
            using var all = new MemoryStream();
            var piece = new byte[64 * 1024];
            while (stream.Read(piece) is > 0 and var count)
            {
                all.Write(piece, 0, count);
                if (all.Length > BytesMax)
                    throw new CliException(ExitCode.Usage, $"{file}: has more than {BytesMax >> 20} MiB");
            }

            return all.ToArray();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or ArgumentException)
        {
            throw new CliException(ExitCode.Usage, $"{file}: cannot be read: {e.Message}");
        }
    }

    private static JsonSerializerOptions Readable => new()
    {
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
        WriteIndented = true,
        NewLine = "\n",
        TypeInfoResolver = ApiJson.Compact,
    };
}
