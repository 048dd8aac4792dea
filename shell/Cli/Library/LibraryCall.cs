using System.Globalization;
using Hyperscale.Det.Shell.Cli.Terminal;
using Hyperscale.Det.Testing;

namespace Hyperscale.Det.Shell.Cli.Library;

/// <summary>Runs the command line's code inside someone else's process.</summary>
internal static class LibraryCall
{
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
                throw new OperationCanceledException(e.Message, cancellation);
            }
        },
        cancellation);

    /// <param name="key">Of a submission.</param>
    public static Exception ErrorOf(CliException error, string? key = null)
    {
        var message = error.Message;
        return (error, error.Problem?.Type.Split(':')[^1]) switch
        {
            ({ IsInDoubt: true }, _) => new OutcomeUnknownException(message, key),
            ({ Code: ExitCode.Unreachable }, _) => new ClusterUnreachableException(message),
            (_, "invalid-job" or "malformed-json") => new InvalidJobException(error.Messages),
            ({ Code: ExitCode.Usage }, null or "bad-query") => new ArgumentException(message),
            ({ Code: ExitCode.Usage }, { } problem) => new RequestRefusedException(message, problem),
            _ => new HyperscaleException(message),
        };
    }
}
