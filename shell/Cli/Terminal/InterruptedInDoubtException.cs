namespace Hyperscale.Det.Shell.Cli.Terminal;

/// <summary>A request was interrupted after a gate may have carried it out. The message tells the user what
/// to do.</summary>
internal sealed class InterruptedInDoubtException(string doubt, OperationCanceledException cause)
    : OperationCanceledException(doubt, cause, cause.CancellationToken);
