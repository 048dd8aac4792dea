using System.Net.Http.Headers;
using System.Net.ServerSentEvents;
using System.Runtime.CompilerServices;
using System.Text.Json;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes.Client;
using Hyperscale.Det.Shell.Cli.Terminal;
using Hyperscale.Det.Shell.Node.Json;

namespace Hyperscale.Det.Shell.Cli.Client;

/// <content>Follows a job until it has ended, with the events of any gate that answers.</content>
internal sealed partial class GateClient
{
    /// <summary>A stream that is silent for this long counts as broken.</summary>
    private static readonly TimeSpan QuietMax = TimeSpan.FromSeconds(30);

    /// <summary>Each status that differs from the one before; the last one is terminal.</summary>
    public async IAsyncEnumerable<StatusJson> FollowAsync(
        JobId job, [EnumeratorCancellation] CancellationToken cancellation = default)
    {
        var tries = NewTries(RequestEffect.Harmless, TryLimits.OfFollowing, isPatient: true);
        string? revision = null;
        using var notice = new WaitNotice(OnWait, Patience);
        while (true)
        {
            await UntilAsync(tries.AskAt, cancellation);
            using var quiet = new CancellationTokenSource(Timeout.InfiniteTimeSpan, _time);
            using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellation, quiet.Token);
            var request = new HttpRequestMessage(HttpMethod.Get, $"v1/jobs/{job}/events");
            request.Headers.Accept.Add(new MediaTypeWithQualityHeaderValue("text/event-stream"));
            var gate = _gates[tries.Gate];
            notice.OnAsked(gate);
            var (response, miss) = await TryAsync(
                gate, request, tries.Ask(), HttpCompletionOption.ResponseHeadersRead, cancellation);
            if (miss is not null) notice.OnMissed(gate, miss.Error.Message);
            using var opened = response;
            await using var events = Read(response, () => notice.OnHeard(gate), limit.Token);
            while (true)
            {
                quiet.CancelAfter(QuietMax);
                if (await NextAsync(events, cancellation) is not { } status) break;
                tries.Hear(Now);
                _current = tries.Gate;
                if (status.Revision == revision) continue;
                revision = status.Revision;
                yield return status;
                if (status.IsTerminal) yield break;
            }

            if (!tries.Miss(miss?.Fault ?? TryFault.Unanswered, miss?.RetryAfter ?? Duration.Zero, Now, _rng))
                throw miss is { IsFinal: true } ? miss.Error : NoNews(job);
        }
    }

    private static CliException NoNews(JobId job) => new(
        ExitCode.Unreachable,
        $"no cluster reachable: no news of job {job} for "
        + $"{SpanOf(TryLimits.OfFollowing.GiveUpAfter).TotalSeconds:0} s; it may still be running");

    private static async IAsyncEnumerator<StatusJson> Read(
        HttpResponseMessage? response, Action onHeard, CancellationToken cancellation)
    {
        if (response is null) yield break;
        await using var body = await response.Content.ReadAsStreamAsync(cancellation);
        await using var heard = new HeardStream(body, onHeard);
        var parser = SseParser.Create(heard, (type, data) => type == "status"
            ? JsonSerializer.Deserialize(data, ApiJson.Compact.StatusJson)
            : null);
        await foreach (var item in parser.EnumerateAsync(cancellation))
        {
            // Any other event says why the gate ends the stream. The next request gets the same reason.
            if (item.Data is null) throw new IOException($"the gate says {item.EventType}");
            yield return item.Data;
        }
    }

    /// <summary>The next status; null when the stream has ended, broken or gone quiet.</summary>
    private static async Task<StatusJson?> NextAsync(
        IAsyncEnumerator<StatusJson> events, CancellationToken cancellation)
    {
        try
        {
            return await events.MoveNextAsync() ? events.Current : null;
        }
        catch (OperationCanceledException) when (!cancellation.IsCancellationRequested)
        {
            return null;
        }
        catch (Exception e) when (e is IOException or HttpRequestException or JsonException)
        {
            return null;
        }
    }
}
