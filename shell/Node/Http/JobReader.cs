using Hyperscale.Det.Protocol;
using Hyperscale.Det.Results;
using Hyperscale.Det.Shell.Node.Access;

namespace Hyperscale.Det.Shell.Node.Http;

/// <summary>Asks the gate about jobs for one request. The answers have only what its token may see.</summary>
internal sealed class JobReader(GateCalls gate, HttpContext context)
{
    private readonly JobMask _mask =
        new(RequestAccess.CallerOf(context) is { Role: < AccessRole.Operate } token ? token.Name : null);

    public Task<ClientResponse> AskAsync(ClientRequest request) => AskAsync(request, context.RequestAborted);

    /// <inheritdoc cref="GateCalls.AskAsync"/>
    public async Task<ClientResponse> AskAsync(ClientRequest request, CancellationToken gone) =>
        await gate.AskAsync(request, gone) switch
        {
            ClientResponse.Status status => status with { Job = _mask.Apply(status.Job) },
            ClientResponse.CancelAccepted cancelled => cancelled with { Job = _mask.Apply(cancelled.Job) },
            ClientResponse.Explained explained => explained with { Job = _mask.Apply(explained.Job) },
            ClientResponse.Jobs jobs => jobs with { List = [.. jobs.List.Select(_mask.Apply)] },
            var other => other,
        };
}
