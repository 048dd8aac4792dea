using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Hyperscale.Det.Load.Meters;
using Hyperscale.Det.Shell.Load.Generator.Sockets;
using Hyperscale.Det.Shell.Platform;
using Hyperscale.Det.Shell.Platform.Ports;

namespace Hyperscale.Det.Tests.Shell.Load.Generator;

/// <summary>Sends back what it gets over TLS, and drives one client session against itself.</summary>
internal sealed class TlsServer : IDisposable
{
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);

    public TlsServer(X509Certificate2 certificate, params X509Certificate2[] issuers)
    {
        Show(certificate, issuers);
        _listener.Start();
    }

    public SslServerAuthenticationOptions Options { get; } = new();

    /// <summary>What the last client has sent as SNI.</summary>
    public string? ServerName { get; private set; }

    /// <summary>Valid from 10 days ago.</summary>
    /// <param name="name">A host or an address; null makes an authority.</param>
    /// <param name="use">The OID of its only purpose.</param>
    public static X509Certificate2 Issue(
        string? name, X509Certificate2? issuer = null, int days = 5, string? use = null)
    {
        // Other systems serve TLS only with a key from a key store.
        Needs.Linux();
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest($"CN={Guid.NewGuid():N}", key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(name is null, false, 0, true));
        if (use is not null)
            request.CertificateExtensions.Add(new X509EnhancedKeyUsageExtension([new Oid(use)], false));
        if (name is not null)
        {
            var names = new SubjectAlternativeNameBuilder();
            if (IPAddress.TryParse(name, out var address)) names.AddIpAddress(address);
            else names.AddDnsName(name);
            request.CertificateExtensions.Add(names.Build());
        }

        var (from, to) = (DateTimeOffset.UtcNow.AddDays(-10), DateTimeOffset.UtcNow.AddDays(days));
        if (issuer is null) return request.CreateSelfSigned(from, to);
        using var issuerKey = issuer.GetECDsaPrivateKey()!;
        using var issued = request.Create(
            issuer.SubjectName, X509SignatureGenerator.CreateForECDsa(issuerKey), from, to,
            RandomNumberGenerator.GetBytes(8));
        return issued.CopyWithPrivateKey(key);
    }

    public void Show(X509Certificate2 certificate, params X509Certificate2[] issuers) =>
        Options.ServerCertificateContext =
            SslStreamCertificateContext.Create(certificate, [.. issuers], offline: true);

    /// <summary>Connects, and has bytes sent back. Returns the name of the error, or "" for none.</summary>
    public string Visit(
        TlsSettings settings, string name = "localhost", TlsTicket? ticket = null, int bytes = 10,
        HttpOffer offer = HttpOffer.Http1)
    {
        using var own = new TlsTicket();
        using var queue = Os.Sockets.NewQueue();
        var socket = Os.Sockets.Open(AddressFamily.InterNetwork);
        _ = Os.Sockets.Connect(socket, _listener.LocalEndpoint.Serialize());
        queue.Watch(socket, DescriptorEvents.Writable, 1);
        Wait(queue);
        var accepted = _listener.AcceptSocket();
        var serving = Task.Run(() => ServeAsync(accepted));
        string error;
        // The test's synchronization context would take SslStream's work away from this thread.
        var context = SynchronizationContext.Current;
        SynchronizationContext.SetSynchronizationContext(null);
        using var wire = new SocketStream(Os.Sockets, socket);
        using (var session = settings.Begin(wire, ServerNames.Of(name, name), offer, ticket ?? own))
        {
            while (session.IsSecured is null) Await(session);
            error = session.IsSecured == true ? Echo(session, Await, bytes) : session.Failure;
        }

        SynchronizationContext.SetSynchronizationContext(context);
        Os.Sockets.Close(socket);
        Assert.True(serving.Wait(TimeSpan.FromSeconds(30)));
        return error;

        void Await(TlsSession session)
        {
            var writable = wire.HasUnsent ? DescriptorEvents.Writable : DescriptorEvents.None;
            queue.Change(socket, DescriptorEvents.Readable | writable, 1);
            Wait(queue);
            session.Continue();
        }
    }

    public void Dispose() => _listener.Dispose();

    private static string Echo(TlsSession session, Action<TlsSession> wait, int bytes)
    {
        var (sent, buffer) = (RandomNumberGenerator.GetBytes(bytes), new byte[2 * ITlsClient.RecordBytesMax]);
        session.Send(sent);
        for (var length = 0; length < bytes;)
        {
            var received = session.Receive(buffer);
            if (received == SocketResults.WouldWait) wait(session);
            else if (received <= 0) return session.Fault ?? RequestErrors.NoAnswer;
            else Assert.True(sent.AsSpan(length, received).SequenceEqual(buffer.AsSpan(0, received)));
            length += Math.Max(received, 0);
        }

        return "";
    }

    private static void Wait(IEventQueue queue)
    {
        var until = new SystemHost().Nanoseconds + 30_000_000_000;
        while (queue.Wait(until, new SystemHost().Nanoseconds) == 0)
            Assert.True(new SystemHost().Nanoseconds < until);
    }

    private async Task ServeAsync(Socket socket)
    {
        socket.NoDelay = true;
        await using var tls = new SslStream(new NetworkStream(socket, ownsSocket: true));
        try
        {
            await tls.AuthenticateAsServerAsync(
                (_, hello, _, _) =>
                {
                    ServerName = hello.ServerName;
                    return ValueTask.FromResult(Options);
                },
                null);
            await tls.CopyToAsync(tls);
        }
        // One side has refused the other, which the client's result shows.
        catch (Exception e) when (e is IOException or AuthenticationException)
        {
        }
    }
}
