using System.Net;
using System.Net.Sockets;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Protocol.Codec;
using Hyperscale.Det.Shell.Platform.Ports;

namespace Hyperscale.Det.Shell.Io.Transport;

/// <summary>How a connection begins: with TLS where the node has a certificate, then with the first frame of
/// each direction. Both ends say who they are, each judges the other.</summary>
internal sealed class PeerHandshake
{
    private const string Stranger =
        "the peer is not a process of this node's user on this host; other nodes need \"tls\" in all files";

    private readonly Handshake _judge;
    private readonly IdRefusals _refusals;
    private readonly PeerTls? _tls;
    private readonly IPortGuard? _guard;

    /// <param name="tls">Null for connections without TLS.</param>
    public PeerHandshake(
        Hello own, IReadOnlyList<ClusterMember> members, PeerTls? tls, TransportOptions options)
    {
        _judge = new Handshake(own, members);
        _refusals = new IdRefusals(own, options.WorkerLease);
        _tls = tls;
        _guard = tls is null ? options.Guard : null;
    }

    /// <summary>Notes how a dial ended. True if this node must leave its id to another process.</summary>
    public bool MustStop(NodeId peer, Greeting greeting, Instant now)
    {
        lock (_refusals)
        {
            if (greeting.Refuser?.Node == peer) return _refusals.OnRefused(peer, now);
            _refusals.OnAccepted(peer);
            return false;
        }
    }

    /// <summary>Introduces this node to a peer that it dialed; no hello, and why, when they do not belong
    /// together.</summary>
    public async Task<Greeting> DialAsync(
        PeerConnection connection, FrameReader frames, NodeId expected, CancellationToken cancellation)
    {
        if (_guard?.IsOwnListener((IPEndPoint)connection.Socket.RemoteEndPoint!) == false)
            return new Greeting(null, "?", Stranger);
        _guard?.Add(connection.Socket);
        if (_tls is null) return await GreetAsync(connection, frames, expected, cancellation);
        if (await _tls.DialAsync(connection, cancellation) is { } fault)
            return new Greeting(null, "?", fault);
        var greeting = await TryGreetAsync(connection, frames, expected, cancellation);
        // With TLS 1.3 the peer judges this node's certificate only after the handshake has ended here.
        return greeting ?? new Greeting(
            null, "?",
            "the peer closed the connection after the TLS handshake; its log says why. It may refuse this "
            + "node's certificate");
    }

    /// <summary>Hears who connected and answers, so that one who is refused learns why as well.</summary>
    public async Task<Greeting> AcceptAsync(
        PeerConnection connection, FrameReader frames, PeerIds ids, CancellationToken cancellation)
    {
        if (_tls is not null && await _tls.AcceptAsync(connection, cancellation) is { } fault)
            return new Greeting(null, "?", fault);
        if (await frames.NextAsync(Hello.BytesMax, cancellation) is not { } payload)
        {
            if (!frames.IsTls) return new Greeting(null, "?", frames.End);
            await connection.TryAnswerAsync(HelloTo(null), cancellation);
            return new Greeting(null, "?", PeerTls.OnlyPeer);
        }

        if (IsStranger(connection.Socket)) return new Greeting(null, "?", Stranger);
        var greeting = Judge(payload.Span, null);
        // One who shows the certificate of another node hears nothing of this one.
        if (CertificateRefusal(greeting, connection) is { } refused) return refused;
        var peer = NodeId.IsValid(greeting.Name) ? NodeId.Of(greeting.Name) : (NodeId?)null;
        var other = greeting.Hello is { IsProbe: false } welcome
            ? await ids.FindOtherAsync(welcome, cancellation)
            : null;
        await connection.SendAsync(HelloTo(peer, other), cancellation);
        return other is null
            ? greeting
            : new Greeting(null, greeting.Name, Handshake.IdTaken(greeting.Hello!, other));
    }

    /// <inheritdoc cref="PeerTls.EndOf"/>
    public DateTimeOffset? EndOf(PeerConnection connection) => _tls?.EndOf(connection);

    private bool IsStranger(Socket accepted) =>
        _guard?.IsOwnClient((IPEndPoint)accepted.RemoteEndPoint!, (IPEndPoint)accepted.LocalEndPoint!)
        == false;

    private async Task<Greeting?> TryGreetAsync(
        PeerConnection connection, FrameReader frames, NodeId expected, CancellationToken cancellation)
    {
        try
        {
            var greeting = await GreetAsync(connection, frames, expected, cancellation);
            return frames.End == "" ? greeting : null;
        }
        catch (SocketException)
        {
            return null;
        }
    }

    private async Task<Greeting> GreetAsync(
        PeerConnection connection, FrameReader frames, NodeId expected, CancellationToken cancellation)
    {
        await connection.SendAsync(HelloTo(expected), cancellation);
        if (await frames.NextAsync(Hello.BytesMax, cancellation) is not { } payload)
            return new Greeting(null, "?", frames.IsTls ? PeerTls.OnlyPeer : frames.End);
        var greeting = Judge(payload.Span, expected);
        return CertificateRefusal(greeting, connection) ?? greeting;
    }

    private byte[] HelloTo(NodeId? peer, string? idTakenAt = null)
    {
        var payload = (_judge.HelloTo(peer) with { IdTakenAt = idTakenAt }).Encode();
        var frame = new byte[Frame.HeaderBytes + payload.Length];
        Frame.Write(payload, frame);
        return frame;
    }

    private Greeting Judge(ReadOnlySpan<byte> payload, NodeId? expected)
    {
        if (!Hello.TryDecode(payload, out var peer, out var fault)) return new Greeting(null, "?", fault);
        return _judge.Refusal(peer, expected) is { } refusal
            ? new Greeting(null, peer.Node.Name, refusal) { Refuser = peer.IdTakenAt is null ? null : peer }
            : new Greeting(peer, peer.Node.Name, "");
    }

    private Greeting? CertificateRefusal(Greeting greeting, PeerConnection connection) =>
        _tls is not null && (greeting.Hello ?? greeting.Refuser) is { } peer
        && PeerTls.Refusal(connection, peer) is { } fault
            ? new Greeting(null, greeting.Name, fault)
            : null;
}

/// <summary>How a handshake ended.</summary>
/// <param name="Hello">Of a peer that is welcome; null where the connection must not be used.</param>
/// <param name="Name">Who the peer says it is; a question mark where it did not say.</param>
internal sealed record Greeting(Hello? Hello, string Name, string Fault)
{
    /// <summary>Of a peer that knows another process with this node's id.</summary>
    public Hello? Refuser { get; init; }

    public static Greeting Late(TimeSpan within) =>
        new(null, "?", $"the peer sent no hello within {within.TotalSeconds:0.#} s");
}
