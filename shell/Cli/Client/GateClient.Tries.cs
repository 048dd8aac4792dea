using System.Text.Json.Serialization.Metadata;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes.Client;
using Hyperscale.Det.Shell.Cli.Terminal;

namespace Hyperscale.Det.Shell.Cli.Client;

/// <content>Carries out what <see cref="GateTries"/> decides.</content>
internal sealed partial class GateClient
{
    /// <summary>Is told why a request takes long; null for nobody.</summary>
    public Action<string>? OnWait { get; set; }

    /// <summary>How long a request takes before <see cref="OnWait"/> is told.</summary>
    public TimeSpan Patience { get; init; } = WaitNotice.UsualPatience;

    /// <summary>Lets the next request begin at the first gate that says it is ready, and so at no frozen one.
    /// </summary>
    public async Task FindReadyGateAsync(CancellationToken cancellation)
    {
        if (_gates.Count == 1) return;
        using var found = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        found.CancelAfter(ConnectMax);
        await foreach (var probe in Task.WhenEach(_gates.Select((_, i) => ProbeAsync(i, found.Token))))
        {
            if (await probe is not var (gate, isReady)) continue;
            _current = gate;
            if (isReady) break;
        }

        await found.CancelAsync();
    }

    private async Task<(int Gate, bool IsReady)?> ProbeAsync(int gate, CancellationToken cancellation)
    {
        try
        {
            using var response = await _http.GetAsync(new Uri($"{Name(_gates[gate])}/readyz"), cancellation);
            return (gate, response.IsSuccessStatusCode);
        }
        // The request itself says what is wrong with each gate.
        catch (Exception e) when (e is HttpRequestException or OperationCanceledException)
        {
            return null;
        }
    }

    private GateTries NewTries(RequestEffect effect, TryLimits limits, bool isPatient) =>
        new(effect, limits, _gates.Count, _current, isPatient, Now);

    private Task<T> AskAsync<T>(
        Func<HttpRequestMessage> request, JsonTypeInfo<T> type, CancellationToken cancellation,
        bool isPatient = false) =>
        AskAsync(
            request, type, NewTries(RequestEffect.Harmless, TryLimits.OfCommands, isPatient), doubt: "",
            cancellation);

    /// <param name="doubt">What the user is told if the outcome is unknown.</param>
    /// <exception cref="InterruptedInDoubtException">Cancelled while the outcome is unknown.</exception>
    private async Task<T> AskAsync<T>(
        Func<HttpRequestMessage> request, JsonTypeInfo<T> type, GateTries tries, string doubt,
        CancellationToken cancellation)
    {
        var reasons = new string?[_gates.Count];
        using var notice = new WaitNotice(OnWait, Patience);
        try
        {
            while (true)
            {
                await UntilAsync(tries.AskAt, cancellation);
                var at = tries.Gate;
                notice.OnAsked(_gates[at]);
                var (response, miss) = await TryAsync(
                    _gates[at], request(), tries.Ask(), HttpCompletionOption.ResponseContentRead,
                    cancellation);
                using (response)
                {
                    if (response is not null)
                    {
                        // The answer has arrived in full, so an interrupt must not turn it into a doubt.
                        (var answer, miss) =
                            await GateMiss.ReadAsync(_gates[at], response, type, CancellationToken.None);
                        _current = at;
                        if (miss is null) return answer!;
                    }
                }

                reasons[at] = miss!.Error.Message;
                notice.OnMissed(_gates[at], miss.Error.Message);
                if (!tries.Miss(miss.Fault, miss.RetryAfter, Now, _rng))
                    throw ErrorOf(miss, tries.IsOutcomeUnknown ? doubt : null, [.. reasons.OfType<string>()]);
            }
        }
        catch (OperationCanceledException e) when (tries.IsOutcomeUnknown)
        {
            throw new InterruptedInDoubtException(doubt, e);
        }
    }

    private static CliException ErrorOf(GateMiss last, string? doubt, IReadOnlyList<string> reasons)
    {
        // Scripts read the exit code of a refusal as "nothing was done", so a doubt replaces it.
        if (doubt is not null)
            return new CliException(
                last.Fault == TryFault.Crashed ? last.Error.Code : ExitCode.Unreachable,
                [doubt, .. reasons.SelectMany(reason => reason.Split('\n'))])
            {
                IsInDoubt = true,
            };
        return last.IsFinal
            ? last.Error
            : new CliException(
                ExitCode.Unreachable, [.. reasons.Select(reason => $"no cluster reachable: {reason}")]);
    }

    private Task UntilAsync(Instant at, CancellationToken cancellation) =>
        Task.Delay(SpanOf(Duration.Longer(at - Now, Duration.Zero)), _time, cancellation);

    // Timers count whole milliseconds, and must not end early.
    private static TimeSpan SpanOf(Duration time) =>
        TimeSpan.FromMilliseconds((time.Nanoseconds + 999_999) / 1_000_000);

    /// <summary>Sends one request to one gate. Returns a successful response, or why there is none.</summary>
    /// <param name="until">What must arrive in time.</param>
    /// <exception cref="CliException">The ledger refuses the request, which is an answer.</exception>
    private async Task<(HttpResponseMessage? Response, GateMiss? Miss)> TryAsync(
        Uri gate, HttpRequestMessage request, Duration within, HttpCompletionOption until,
        CancellationToken cancellation)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        limit.CancelAfter(SpanOf(within));
        using var sent = request;
        request.RequestUri = new Uri($"{Name(gate)}/{request.RequestUri}");
        if (Secrets.Find(gate) is { } secret) request.Headers.Authorization = new("Bearer", secret);
        try
        {
            var response = await _http.SendAsync(request, until, limit.Token);
            if (response.IsSuccessStatusCode) return (response, null);
            using (response) return (null, await GateMiss.OfAsync(gate, response, _time, limit.Token));
        }
        catch (HttpRequestException e)
        {
            return (null, GateMiss.Of(gate, e));
        }
        catch (OperationCanceledException) when (!cancellation.IsCancellationRequested)
        {
            // HttpClient itself gives up only while it connects, before it sends anything.
            var (fault, reason) = limit.IsCancellationRequested
                ? (TryFault.Unanswered, $"no answer within {SpanOf(within).TotalSeconds:0} s")
                : (TryFault.Unreached, $"no connection within {_connectMax.TotalSeconds:0} s");
            return (null, GateMiss.Of(gate, fault, reason));
        }
    }
}
