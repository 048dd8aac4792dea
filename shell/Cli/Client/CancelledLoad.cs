using Hyperscale.Det.Nodes.Client;
using Hyperscale.Det.Results;
using Hyperscale.Det.Shell.Cli.Terminal;
using Hyperscale.Det.Shell.Io.Ports;
using Hyperscale.Det.Shell.Node.Json;

namespace Hyperscale.Det.Shell.Cli.Client;

/// <summary>Waits for the load of one cancelled job to stop, by <see cref="StopConfirmation"/>.</summary>
internal sealed class CancelledLoad(GateClient client, TimeProvider time)
{
    public const string WithoutGates =
        "to stop a datacenter's load without the gates, run 'hyperscale stop-load --all' on a manager's host "
        + "there, or on its workers' hosts. If it was rebuilt, see 'hyperscale dismiss --help'";

    /// <summary>How long after steps get to find a worker, so that the status tells what became of them.
    /// </summary>
    private static readonly TimeSpan AfterStartsWithin = TimeSpan.FromSeconds(3);

    /// <summary>The newest status, once the load has stopped.</summary>
    /// <param name="status">The gate's answer to the cancellation.</param>
    /// <exception cref="CliException">The load may still run.</exception>
    /// <exception cref="InterruptedInDoubtException">The same after an interrupt.</exception>
    public async Task<StatusJson> WaitForStopAsync(StatusJson status, CancellationToken cancellation)
    {
        var began = time.GetTimestamp();
        using var patience = new CancellationTokenSource(StopConfirmation.Patience.ToTimeSpan(), time);
        using var end = CancellationTokenSource.CreateLinkedTokenSource(cancellation, patience.Token);
        IReadOnlyList<string> gateFaults = [];
        try
        {
            while (FindDoubt(status) is not null || MayAfterStart(status, began))
            {
                await Task.Delay(StopConfirmation.AskInterval.ToTimeSpan(), time, end.Token);
                status = await client.GetAsync(status.Id, end.Token, isPatient: true);
            }
        }
        catch (OperationCanceledException e) when (cancellation.IsCancellationRequested)
        {
            if (FindDoubt(status) is null) return status;
            throw new InterruptedInDoubtException(
                $"job {status.Id} is cancelled, but its load may still run; to be sure, cancel it again", e);
        }
        catch (OperationCanceledException) when (patience.IsCancellationRequested)
        {
            // The time is over, so the last status decides.
        }
        catch (CliException e)
        {
            gateFaults = e.Messages;
        }

        if (FindDoubt(status) is not { } doubt) return status;
        var loadEnds = status.Slots.Where(slot => slot.LoadUntil is not null)
            .Select(slot => slot.Silence(status.State)!);
        throw new CliException(
            ExitCode.Unreachable,
            [$"job {status.Id} may still run: {doubt}", .. loadEnds, .. gateFaults, WithoutGates])
        {
            IsInDoubt = true,
        };
    }

    private static string? FindDoubt(StatusJson status) =>
        StopConfirmation.FindDoubt(status.Slots.Select(slot => (slot.Datacenter, slot.LoadUntil)));

    private bool MayAfterStart(StatusJson status, long began) =>
        status.After?.State == BeforeAfterState.Waiting && time.GetElapsedTime(began) < AfterStartsWithin;
}
