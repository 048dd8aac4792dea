using System.Runtime.InteropServices;
using System.Runtime.Versioning;
using System.Security.Cryptography;
using Hyperscale.Det.Shell.Platform.Ports;
using static Hyperscale.Det.Shell.Platform.Linux.OpenSslCalls;

namespace Hyperscale.Det.Shell.Platform.Linux;

/// <summary>TLS by the system's OpenSSL 3.</summary>
[SupportedOSPlatform("linux")]
internal sealed class OpenSsl : ITls
{
    private const uint ReasonMask = 0x7FFFFF;

    public bool TryLoad() => NativeLibrary.TryLoad(Ssl, out _) && NativeLibrary.TryLoad(Crypto, out _);

    public ITlsContext NewContext(IReadOnlyList<byte[]> chain, string? keyPath)
    {
        var context = new Context();
        if (keyPath is null || context.TryIdentify(chain, keyPath)) return context;
        context.Dispose();
        throw new CryptographicException(TakeError()?.Text ?? "no reason given");
    }

    /// <summary>The last error of this thread; null without one. It clears them all, as .NET would take them
    /// for its own.</summary>
    public static (int Reason, string Text)? TakeError()
    {
        var error = LastError();
        if (error == 0) return null;
        ClearErrors();
        var reason = (int)(error & ReasonMask);
        return (reason, Marshal.PtrToStringUTF8(ReasonOf(error)) ?? $"reason {reason}");
    }

    private sealed unsafe class Context : SafeHandle, ITlsContext
    {
        private const int ModeControl = 33;
        private const int CacheControl = 44;
        private const int ChainControl = 89;
        private const int ReleaseBuffers = 0x10;
        private const int VerifyPeer = 1;
        private const int Pem = 1;

        public Context()
            : base(0, ownsHandle: true)
        {
            SetHandle(NewSslContext(ClientMethod()));
            if (IsInvalid) throw new CryptographicException("OpenSSL cannot start; check its configuration");
            // An idle connection keeps no buffers, so all of them use the same few, which stay in the cache.
            _ = ControlContext(handle, ModeControl, ReleaseBuffers, 0);
            // Each user keeps its own session.
            _ = ControlContext(handle, CacheControl, 0, 0);
            SetVerify(handle, VerifyPeer, 0);
            SetChainCheck(handle, &OpenSslWire.OnChain, 0);
        }

        public override bool IsInvalid => handle == 0;

        public ITlsClient NewClient(
            ITlsOwner owner, string? serverName, ReadOnlySpan<byte> protocols, SafeHandle? session) =>
            new OpenSslClient(NewSsl(this), owner, serverName, protocols, session);

        public bool TryIdentify(IReadOnlyList<byte[]> chain, string keyPath)
        {
            AllowLateIdentity(handle, 1);
            return UseCertificate(handle, chain[0].Length, chain[0]) == 1
                && UseKeyFile(handle, keyPath, Pem) == 1
                // A key of another algorithm is taken for that of a further certificate.
                && CheckKey(handle) == 1
                && chain.Skip(1).All(TryAddIssuer);
        }

        protected override bool ReleaseHandle()
        {
            FreeContext(handle);
            return true;
        }

        private bool TryAddIssuer(byte[] der)
        {
            fixed (byte* start = der)
            {
                var next = start;
                var issuer = ReadCertificate(0, &next, der.Length);
                // With 1, the context takes a reference of its own.
                var isAdded = issuer != 0 && ControlContext(handle, ChainControl, 1, issuer) == 1;
                FreeCertificate(issuer);
                return isAdded;
            }
        }
    }
}
