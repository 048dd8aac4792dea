using System.Collections.Concurrent;
using Hyperscale.Det.Decisions.IdempotentSubmissions;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes.Quotas;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Shell.Node.Access;

namespace Hyperscale.Det.Shell.Node.Http;

/// <summary>Tells each token's <see cref="TokenQuota"/> the time, the submissions and the gate's
/// answers.</summary>
internal sealed class TokenQuotas(GateCalls gate, TimeProvider time)
{
    private readonly long _began = time.GetTimestamp();
    private readonly ConcurrentDictionary<string, TokenQuota> _quotas = new(StringComparer.Ordinal);

    /// <inheritdoc cref="TokenQuota.CountOrWait"/>
    public Duration? CountOrWait(AccessToken? token, IdempotencyKey? key)
    {
        if (token?.JobsPerMinute is not { } most) return null;
        var quota = QuotaOf(token);
        lock (quota)
            return quota.CountOrWait(
                key, most, new Instant(time.GetElapsedTime(_began).Ticks * TimeSpan.NanosecondsPerTick));
    }

    /// <summary>The gate's answer; null if the token has too many jobs that have not ended.</summary>
    public async Task<ClientResponse?> SubmitAsync(
        AccessToken? token, ClientRequest.SubmitJob request, CancellationToken gone)
    {
        if (token?.OpenJobs is not { } most) return await gate.AskAsync(request, gone);
        var quota = QuotaOf(token);
        if (!TryBegin(quota, request.Key, most))
        {
            await CloseEndedAsync(quota, gone);
            if (!TryBegin(quota, request.Key, most)) return null;
        }

        ClientResponse? answer = null;
        try
        {
            // The gate may take the job although the client has gone.
            return answer = await gate.AskAsync(request, CancellationToken.None);
        }
        finally
        {
            lock (quota) quota.End(request.Key, (answer as ClientResponse.Accepted)?.Job);
        }
    }

    private TokenQuota QuotaOf(AccessToken token) => _quotas.GetOrAdd(token.Name, _ => new TokenQuota());

    private static bool TryBegin(TokenQuota quota, IdempotencyKey? key, int most)
    {
        lock (quota) return quota.TryBegin(key, most);
    }

    private async Task CloseEndedAsync(TokenQuota quota, CancellationToken gone)
    {
        JobId[] open;
        lock (quota) open = [.. quota.OpenJobs];
        var answers = await Task.WhenAll(
            open.Select(job => gate.AskAsync(new ClientRequest.GetJob(job), gone)));
        lock (quota)
        {
            foreach (var (job, answer) in open.Zip(answers))
                if (answer is ClientResponse.NotFound or ClientResponse.Status { Job.IsTerminal: true })
                    quota.Close(job);
        }
    }
}
