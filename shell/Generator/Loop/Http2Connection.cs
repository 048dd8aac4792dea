using System.Net.Sockets;
using System.Text;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Shell.Generator.Http;
using Hyperscale.Det.Shell.Generator.Meters;
using Hyperscale.Det.Shell.Generator.Sockets;

namespace Hyperscale.Det.Shell.Generator.Loop;

/// <summary>Speaks HTTP/2 through the runtime's client, with a connection of its own.</summary>
/// <remarks>The client works on other threads; they tell this one how a request ended.</remarks>
internal sealed class Http2Connection : LoadConnection
{
    private static readonly UriCreationOptions AsWritten =
        new() { DangerousDisablePathAndQueryCanonicalization = true };

    private readonly LoadLoop _loop;
    private readonly LoadUser _user;
    private readonly HttpMessageInvoker _client;
    private OutgoingRequest? _request;
    private CancellationTokenSource? _cancel;
    private long _from;

    // What an earlier request has to tell does not matter any more.
    private int _turn;

    public Http2Connection(LoadLoop loop, Origin origin, int number, LoadUser user)
        : base(origin, number)
    {
        (_loop, _user) = (loop, user);
        _client = new HttpMessageInvoker(new SocketsHttpHandler
        {
            AllowAutoRedirect = false,
            UseCookies = false,
            UseProxy = false,
            ActivityHeadersPropagator = null,
            ConnectCallback = loop.Allowed is { } allowed
                ? (_, cancellation) => AllowedConnection.OpenAsync(origin, allowed, cancellation)
                : null,
            MaxResponseHeadersLength = 64,
            // Each character stands for one byte, so that headers pass as they are.
            RequestHeaderEncodingSelector = static (_, _) => Encoding.Latin1,
            ResponseHeaderEncodingSelector = static (_, _) => Encoding.Latin1,
            SslOptions = loop.Tls.OptionsFor(origin.ServerName, isHttp2: true),
        });
    }

    public override bool IsOpen => _turn > 0;

    public override void Send(OutgoingRequest request, long from, long now)
    {
        Invariant.Holds(_request is null);
        (_request, _from) = (request, from);
        Deadline = now + request.TimeoutNanoseconds;
        _loop.Await(this, request.TimeoutNanoseconds);
        _cancel = new CancellationTokenSource();
        var (message, turn, cancellation) = (MessageOf(request), ++_turn, _cancel.Token);
        // The user's own may already be at work for its next request when this answer comes.
        var capture = new AnswerCapture
        {
            WantsBody = request.Capture?.WantsBody == true,
            WantsStart = request.Capture?.WantsStart == true,
        };
        _ = Task.Run(
            () => ExchangeAsync(message, request, capture, turn, cancellation), CancellationToken.None);
    }

    public override void TimeOut(long now)
    {
        var timeout = _request!.TimeoutNanoseconds;
        End();
        _user.OnTimedOut(Math.Max(now - _from, timeout), now);
    }

    public override void Stop()
    {
        End();
        _user.OnStopped(wasSent: true);
    }

    public override void Dispose()
    {
        _cancel?.Cancel();
        _client.Dispose();
    }

    private async Task ExchangeAsync(
        HttpRequestMessage message, OutgoingRequest request, AnswerCapture capture, int turn,
        CancellationToken cancellation)
    {
        using var sent = message;
        try
        {
            using var answer = await _client.SendAsync(sent, cancellation);
            var bytes = await ReadAsync(answer, capture, cancellation);
            var (status, now) = ((int)answer.StatusCode, MonotonicClock.Nanoseconds);
            // The client does not compare them (RFC 9113, 8.1.1).
            if (sent.Method != HttpMethod.Head && status is not (204 or 304)
                && answer.Content.Headers.ContentLength is { } length && length != bytes)
                throw new HttpIOException(HttpRequestError.InvalidResponse);
            Tell(turn, () =>
            {
                request.Capture?.TakeOver(capture);
                _user.OnAnswer(status, bytes, now - _from, now);
            });
        }
        catch (Exception e) when (e is HttpRequestException or IOException)
        {
            var error = ErrorOf(e);
            Tell(turn, () =>
            {
                if (error == RequestErrors.NotAllowed) _user.OnRefused(error);
                else _user.OnFailed(error, MonotonicClock.Nanoseconds);
            });
        }
        // It took too long or was stopped, which the loop has told already.
        catch (OperationCanceledException)
        {
        }
    }

    // Returns the length of the body.
    private static async Task<long> ReadAsync(
        HttpResponseMessage answer, AnswerCapture capture, CancellationToken cancellation)
    {
        var headers = answer.Headers.NonValidated.Concat(answer.Content.Headers.NonValidated);
        foreach (var (name, values) in headers)
            foreach (var value in values) capture.AddHeader(Encoding.Latin1.GetBytes($"{name}: {value}"));
        capture.BeginBody((int)answer.StatusCode);
        await using var body = await answer.Content.ReadAsStreamAsync(cancellation);
        var buffer = new byte[16 * 1024];
        var (bytes, read) = (0L, 0);
        while ((read = await body.ReadAsync(buffer, cancellation)) > 0)
        {
            capture.AddBody(buffer.AsSpan(0, read));
            bytes += read;
        }

        return bytes;
    }

    private void Tell(int turn, Action action) => _loop.Post(() =>
    {
        if (turn != _turn || _request is null) return;
        End();
        action();
    });

    private void End()
    {
        Deadlines.Remove(Waiting);
        _request = null;
        _cancel!.Cancel();
        _cancel.Dispose();
        _cancel = null;
    }

    // The request is there as HTTP/1.1 would send it.
    private HttpRequestMessage MessageOf(OutgoingRequest request)
    {
        var bytes = request.Bytes;
        var end = bytes.Span.IndexOf("\r\n\r\n"u8);
        var lines = Encoding.Latin1.GetString(bytes.Span[..end]).Split("\r\n");
        var start = lines[0].Split(' ');
        var address = Origin.Host.Contains(':', StringComparison.Ordinal) ? $"[{Origin.Host}]" : Origin.Host;
        var message = new HttpRequestMessage(
            new HttpMethod(start[0]),
            new Uri($"{(Origin.IsTls ? "https" : "http")}://{address}:{Origin.Port}{start[1]}", AsWritten))
        {
            Version = System.Net.HttpVersion.Version20,
            VersionPolicy = HttpVersionPolicy.RequestVersionExact,
        };
        if (end + 4 < bytes.Length) message.Content = new ByteArrayContent(bytes[(end + 4)..].ToArray());
        foreach (var line in lines.Skip(1))
        {
            var colon = line.IndexOf(':', StringComparison.Ordinal);
            var (name, value) = (line[..colon], line[(colon + 2)..]);
            if (name.ToLowerInvariant() is "content-length" or "connection") continue;
            if (message.Headers.TryAddWithoutValidation(name, value)) continue;
            // The client has such headers, as Content-Type, only with a body.
            message.Content ??= new ByteArrayContent([]);
            message.Content.Headers.TryAddWithoutValidation(name, value);
        }

        return message;
    }

    private static string ErrorOf(Exception e)
    {
        if (e.InnerException is TargetNotAllowedException) return RequestErrors.NotAllowed;
        var error = (e as HttpRequestException)?.HttpRequestError ?? (e as HttpIOException)?.HttpRequestError;
        return error switch
        {
            HttpRequestError.NameResolutionError => RequestErrors.NameNotResolved,
            HttpRequestError.SecureConnectionError => RequestErrors.TlsFailed,
            HttpRequestError.VersionNegotiationError => "no HTTP/2",
            HttpRequestError.ConfigurationLimitExceeded => RequestErrors.TooLarge,
            HttpRequestError.InvalidResponse or HttpRequestError.HttpProtocolError => RequestErrors.Invalid,
            HttpRequestError.ResponseEnded => RequestErrors.Closed,
            _ => e.InnerException is SocketException { SocketErrorCode: SocketError.ConnectionRefused }
                ? "connection refused"
                : "connection failed",
        };
    }
}
