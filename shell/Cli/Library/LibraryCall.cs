using System.Globalization;
using System.Text.RegularExpressions;
using Hyperscale.Det.Shell.Cli.Terminal;
using Hyperscale.Det.Testing;

namespace Hyperscale.Det.Shell.Cli.Library;

/// <summary>Runs the command line's code inside someone else's process.</summary>
internal static partial class LibraryCall
{
    private static readonly (string Theirs, string Ours)[] Words =
    [
        ("add --idempotency-key", "use the IdempotencyKey"), ("--target URL", "the option Target"),
        ("--target", "the option Target"), ("--var", "the option Variables"), ("--ca FILE", "CaFile"),
        ("the folder of the job file", "the job's folder; in a project, they need CopyToOutputDirectory"),
    ];

    /// <summary>Does the work without the caller's culture and synchronization context, which the program
    /// never has. Its errors become those of the package.</summary>
    public static Task<T> RunAsync<T>(Func<Task<T>> work, CancellationToken cancellation) => Task.Run(
        async () =>
        {
            CultureInfo.CurrentCulture = CultureInfo.InvariantCulture;
            try
            {
                return await work();
            }
            catch (CliException e)
            {
                throw ErrorOf(e);
            }
            catch (OperationCanceledException e) when (cancellation.IsCancellationRequested)
            {
                throw new OperationCanceledException(Reworded(e.Message), cancellation);
            }
        },
        cancellation);

    /// <param name="key">Of a submission.</param>
    public static Exception ErrorOf(CliException error, string? key = null)
    {
        var message = Reworded(error.Message);
        return (error, error.Problem?.Type.Split(':')[^1]) switch
        {
            ({ IsInDoubt: true }, _) => new OutcomeUnknownException(message, key),
            ({ Code: ExitCode.Unreachable }, _) => new ClusterUnreachableException(message),
            (_, "invalid-job" or "malformed-json") => Invalid(error.Messages),
            ({ Code: ExitCode.Usage }, null or "bad-query") => new ArgumentException(message),
            ({ Code: ExitCode.Usage }, { } problem) => new RequestRefusedException(message, problem),
            _ => new HyperscaleException(message),
        };
    }

    public static InvalidJobException Invalid(IEnumerable<string> errors) =>
        new([.. errors.Select(Reworded)]);

    /// <summary>With the package's options in place of the command line's.</summary>
    private static string Reworded(string message) => Words.Aggregate(
        Variable().Replace(message, "Variables[\"$1\"]"),
        (text, word) => text.Replace(word.Theirs, word.Ours, StringComparison.Ordinal));

    [GeneratedRegex(@"--var (\w+)=(VALUE)?")]
    private static partial Regex Variable();
}
