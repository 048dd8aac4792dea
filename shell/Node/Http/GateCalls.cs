using Hyperscale.Det.Protocol;

namespace Hyperscale.Det.Shell.Node.Http;

/// <summary>Asks the gate, with a time limit.</summary>
internal sealed class GateCalls(IGateApi gate, ApiOptions options)
{
    private int _submissions;

    /// <summary>Whether one more submission may wait for the gate.</summary>
    public bool HasRoomToSubmit => Volatile.Read(ref _submissions) < options.SubmissionsMax;

    /// <summary>The gate's answer, or <see cref="ClientResponse.OutcomeUnknown"/> if it does not answer in
    /// time.</summary>
    /// <exception cref="OperationCanceledException">The client has disconnected.</exception>
    public async Task<ClientResponse> AskAsync(ClientRequest request, CancellationToken gone)
    {
        var within = request switch
        {
            ClientRequest.WatchJob => options.AskWithin * 2,
            ClientRequest.SubmitJob => options.AskWithin + options.PendingWithin,
            _ => options.AskWithin,
        };
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(gone);
        deadline.CancelAfter(within);
        if (request is ClientRequest.SubmitJob) Interlocked.Increment(ref _submissions);
        try
        {
            return await gate.AskAsync(request, deadline.Token);
        }
        catch (OperationCanceledException) when (!gone.IsCancellationRequested)
        {
            return new ClientResponse.OutcomeUnknown(
                $"{gate.Id} did not answer within {within.TotalSeconds:0.#} s");
        }
        finally
        {
            if (request is ClientRequest.SubmitJob) Interlocked.Decrement(ref _submissions);
        }
    }
}
