using System.Runtime.InteropServices;
using System.Runtime.Versioning;
using System.Text;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Shell.Platform.Ports;
using static Hyperscale.Det.Shell.Platform.Linux.OpenSslCalls;

namespace Hyperscale.Det.Shell.Platform.Linux;

/// <summary>One connection of OpenSSL.</summary>
/// <remarks>Its caller reads ahead. OpenSSL would move all that it has read ahead once for each
/// record.</remarks>
[SupportedOSPlatform("linux")]
internal sealed unsafe class OpenSslClient : ITlsClient
{
    private const int ServerNameControl = 55;
    private const int BothShutDown = 3;

    private readonly ITlsOwner _owner;
    private nint _ssl;

    public OpenSslClient(
        nint ssl, ITlsOwner owner, string? serverName, ReadOnlySpan<byte> protocols, SafeHandle? session)
    {
        Invariant.Holds(ssl != 0);
        (_ssl, _owner) = (ssl, owner);
        OpenSslWire.Attach(ssl);
        BeClient(ssl);
        // Unlike the others, this call returns 0 for success.
        var isReady = SetProtocols(ssl, protocols, (uint)protocols.Length) == 0
            && (serverName is null || TryName(serverName))
            && (session is null || SetSession(ssl, session) == 1);
        if (!isReady) End();
    }

    public TlsState State { get; private set; }

    public (int Reason, string Text)? Fault { get; private set; }

    public bool IsResumed => IsSessionReused(_ssl) == 1;

    public ReadOnlySpan<byte> Protocol
    {
        get
        {
            GetProtocol(_ssl, out var name, out var length);
            return new ReadOnlySpan<byte>(name, (int)length);
        }
    }

    public int Handshake(ReadOnlySpan<byte> ciphertext)
    {
        if (State != TlsState.Handshaking) return 0;
        fixed (byte* input = ciphertext)
        {
            var wire = OpenSslWire.Begin(_owner, input, ciphertext.Length);
            if (DoHandshake(_ssl) == 1) State = TlsState.Open;
            else if (!wire.IsStarved) End();
            wire.End();
            return ciphertext.Length - wire.Unread;
        }
    }

    public int Decrypt(ReadOnlySpan<byte> ciphertext, Span<byte> plaintext)
    {
        Invariant.Holds(plaintext.Length - ciphertext.Length >= ITlsClient.RecordBytesMax);
        var length = 0;
        fixed (byte* input = ciphertext, output = plaintext)
        {
            var wire = OpenSslWire.Begin(_owner, input, ciphertext.Length);
            // Each read has room for its whole record, so OpenSSL keeps no plaintext back.
            while (wire.Unread > 0 && State == TlsState.Open)
            {
                var read = Read(_ssl, output + length, plaintext.Length - length);
                if (read > 0) length += read;
                else if (!wire.IsStarved) End();
            }

            wire.End();
        }

        return length;
    }

    public bool TryEncrypt(ReadOnlySpan<byte> plaintext)
    {
        if (State != TlsState.Open || plaintext.IsEmpty) return true;
        var wire = OpenSslWire.Begin(_owner, null, 0);
        var isWritten = Write(_ssl, plaintext, plaintext.Length) > 0;
        if (!isWritten && !wire.IsStarved) End();
        wire.End();
        return isWritten || State != TlsState.Open;
    }

    public SafeHandle? KeepSession()
    {
        var session = GetSession(_ssl);
        return session != 0 && IsResumable(session) == 1 ? new Session(TakeSession(_ssl)) : null;
    }

    public void Dispose()
    {
        if (_ssl == 0) return;
        // Or else OpenSSL would not resume the session.
        SetShutdown(_ssl, BothShutDown);
        FreeSsl(_ssl);
        (_ssl, State) = (0, TlsState.Ended);
    }

    private bool TryName(string serverName)
    {
        fixed (byte* name = Encoding.ASCII.GetBytes(serverName + '\0'))
        {
            return Control(_ssl, ServerNameControl, 0, name) == 1;
        }
    }

    private void End() => (State, Fault) = (TlsState.Ended, OpenSsl.TakeError());

    private sealed class Session : SafeHandle
    {
        public Session(nint session)
            : base(0, ownsHandle: true) => SetHandle(session);

        public override bool IsInvalid => handle == 0;

        protected override bool ReleaseHandle()
        {
            FreeSession(handle);
            return true;
        }
    }
}
