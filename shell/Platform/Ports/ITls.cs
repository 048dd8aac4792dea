using System.Runtime.InteropServices;

namespace Hyperscale.Det.Shell.Platform.Ports;

/// <summary>The system's TLS library, for clients. It never touches a socket.</summary>
internal interface ITls
{
    /// <summary>Loads the library; false if this machine does not have it.</summary>
    bool TryLoad();

    /// <param name="chain">The client's certificate and then its issuers, in DER; may be empty.</param>
    /// <param name="keyPath">The PEM file with the certificate's key.</param>
    /// <exception cref="System.Security.Cryptography.CryptographicException">The library refuses
    /// them.</exception>
    ITlsContext NewContext(IReadOnlyList<byte[]> chain, string? keyPath);
}

/// <summary>What all connections with the same settings share. Any thread may use it.</summary>
internal interface ITlsContext
{
    /// <param name="serverName">For SNI, in ASCII; null sends none.</param>
    /// <param name="protocols">For ALPN, each after its length.</param>
    /// <param name="session">From <see cref="ITlsClient.KeepSession"/>; null for a full handshake.</param>
    ITlsClient NewClient(
        ITlsOwner owner, string? serverName, ReadOnlySpan<byte> protocols, SafeHandle? session);
}

/// <summary>Is called from within an <see cref="ITlsClient"/>. It must not throw.</summary>
internal interface ITlsOwner
{
    /// <summary>Takes all of these bytes for the server.</summary>
    void Transmit(ReadOnlySpan<byte> ciphertext);

    /// <param name="chain">The certificates that the server has sent, in DER, its own first.</param>
    bool Trusts(byte[][] chain);
}

internal enum TlsState : byte
{
    Handshaking,
    Open,

    /// <summary>The server has closed the connection, or it has failed.</summary>
    Ended,
}

/// <summary>The client's end of one TLS connection.</summary>
internal interface ITlsClient : IDisposable
{
    /// <summary>The most plaintext that a record holds.</summary>
    const int RecordBytesMax = 16 * 1024;

    TlsState State { get; }

    /// <summary>OpenSSL's number and words for why it has failed; null if it has not.</summary>
    (int Reason, string Text)? Fault { get; }

    bool IsResumed { get; }

    /// <summary>What ALPN has chosen; empty for nothing.</summary>
    ReadOnlySpan<byte> Protocol { get; }

    /// <summary>Goes on with the handshake. Returns how many bytes it used: all, unless it is over.</summary>
    int Handshake(ReadOnlySpan<byte> ciphertext);

    /// <summary>Uses all of the ciphertext, and returns the length of the plaintext.</summary>
    /// <param name="plaintext">Longer than the ciphertext by <see cref="RecordBytesMax"/>.</param>
    int Decrypt(ReadOnlySpan<byte> ciphertext, Span<byte> plaintext);

    /// <summary>False if nothing was taken, because the server has begun another handshake.</summary>
    bool TryEncrypt(ReadOnlySpan<byte> plaintext);

    /// <summary>What a later connection needs to resume this one; null if it cannot.</summary>
    SafeHandle? KeepSession();
}
