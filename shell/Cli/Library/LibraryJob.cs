using Hyperscale.Det.Decisions.IdempotentSubmissions;
using Hyperscale.Det.Jobs.Targets;
using Hyperscale.Det.Shell.Cli.Commands.Jobs;
using Hyperscale.Det.Shell.Cli.JobFiles;
using Hyperscale.Det.Shell.Cli.Options;
using Hyperscale.Det.Shell.Cli.Terminal;
using Hyperscale.Det.Testing;

namespace Hyperscale.Det.Shell.Cli.Library;

/// <summary>Reads a job that a C# program submits.</summary>
internal static class LibraryJob
{
    /// <exception cref="InvalidJobException">Names every fault of the job.</exception>
    public static Submission Read(JobSource source, JobOptions options, CliContext context)
    {
        var (target, key) = (TargetOf(options.Target), KeyOf(options.IdempotencyKey));
        List<(string, string)> variables =
        [
            .. options.Variables.Select(one =>
                (one.Key, one.Value ?? throw new ArgumentException($"the variable '{one.Key}' is null"))),
        ];
        try
        {
            var file = Open(source, variables);
            var spec = file.Read(target, context);
            if (options is RunOptions { FailOnWarnings: true } && file.Warnings.Count > 0)
                throw new InvalidJobException(file.Warnings);
            return new Submission(file, spec, target, key, IsJson: false);
        }
        catch (CliException e)
        {
            throw new InvalidJobException(e.Messages);
        }
    }

    private static LocalJob Open(JobSource source, List<(string, string)> variables)
    {
        var words = LibraryWords.Instance;
        if (source.Text is { } text) return LocalJob.Of(text, source.Path, variables, words);
        return Path.Exists(source.Path)
            ? LocalJob.Load(source.Path, new() { Variables = variables }, words)
            : throw new InvalidJobException([$"{source.Path}: does not exist; {words.WhereFilesAre}"]);
    }

    private static string? TargetOf(string? text) =>
        text is null or JobTarget.BuiltIn
        || OptionParsers.UrlOf("Target", text, "http://127.0.0.1:8080", out var fault) is not null
            ? text?.Trim().TrimEnd('/')
            : throw new ArgumentException(fault);

    private static IdempotencyKey? KeyOf(string? text) => text is null ? null
        : IdempotencyKey.TryParse(text, out var key) ? key
        : throw new ArgumentException($"IdempotencyKey is '{text}'; use {IdempotencyKey.Grammar}");
}
