using System.Net.Security;
using System.Security.Authentication;
using Hyperscale.Det.Shell.Platform.Ports;

namespace Hyperscale.Det.Shell.Generator.Sockets;

/// <summary>TLS over a socket of an event loop. Nothing here waits: each call does what it can.</summary>
internal sealed class TlsSession : IDisposable
{
    private const int RecordBytesMax = 16 * 1024;

    private readonly SocketStream _socket;
    private readonly SslStream _tls;
    private readonly Task _handshake;
    private readonly bool _needsHttp2;
    private readonly byte[] _received = new byte[RecordBytesMax];
    private ValueTask<int>? _read;

    public TlsSession(int socket, SslClientAuthenticationOptions options)
    {
        _socket = new SocketStream(socket);
        _tls = new SslStream(_socket);
        _needsHttp2 = options.ApplicationProtocols?.Contains(SslApplicationProtocol.Http11) == false;
        _handshake = _tls.AuthenticateAsClientAsync(options);
    }

    public bool HasUnsent => _socket.HasUnsent;

    /// <summary>The system's error that ended the connection, negated; 0 without one.</summary>
    public int Error => _socket.Error;

    /// <summary>Whether both sides have agreed; null while they have not.</summary>
    public bool? IsSecured => _handshake.IsCompleted ? _handshake.IsCompletedSuccessfully : null;

    /// <summary>The name of the error, if they could not agree.</summary>
    public string Failure => Error != 0 ? RequestErrors.Of(Error)
        : _needsHttp2 && IsOfferRefused ? RequestErrors.NoHttp2
        : RequestErrors.TlsFailed;

    /// <summary>Whether they have agreed on HTTP/2.</summary>
    public bool IsHttp2 => _tls.NegotiatedApplicationProtocol == SslApplicationProtocol.Http2;

    // The server's alert (RFC 7301, 3.2) shows only in the text of OpenSSL's error.
    private bool IsOfferRefused => _handshake.Exception?.ToString()
        .Contains("no application protocol", StringComparison.Ordinal) == true;

    /// <summary>Goes on with what had to wait for the socket.</summary>
    public void Continue() => _socket.Continue();

    public void Send(ReadOnlyMemory<byte> bytes)
    {
        var sending = _tls.WriteAsync(bytes).AsTask();
        // The socket's stream takes everything at once.
        Kernel.Invariant.Holds(sending.IsCompleted);
        // A session that is broken shows so when it is read.
        _ = sending.Exception;
    }

    /// <summary>How many bytes came; 0 when the other end has closed, or an error as a socket has
    /// it.</summary>
    /// <param name="buffer">Has room for a whole record.</param>
    public int Receive(Span<byte> buffer)
    {
#pragma warning disable CA2012 // Its result is taken once. As a task, each read would allocate.
        var read = _read ?? _tls.ReadAsync(_received);
#pragma warning restore CA2012
        _read = read.IsCompleted ? null : read;
        if (_read is not null) return SocketResults.WouldWait;
        try
        {
            var length = read.GetAwaiter().GetResult();
            _received.AsSpan(0, length).CopyTo(buffer);
            return length == 0 ? Error : length;
        }
        // The connection was cut in the middle of a record, or what came is no TLS.
        catch (Exception e) when (e is IOException or InvalidOperationException or AuthenticationException)
        {
            return Error;
        }
    }

    public void Dispose()
    {
        _socket.Dispose();
        _tls.Dispose();
        // Nobody asks why a handshake failed that was given up.
        _ = _handshake.Exception;
    }
}
