using System.Runtime.InteropServices;
using System.Runtime.Versioning;
using Hyperscale.Det.Shell.Platform.Ports;
using static Hyperscale.Det.Shell.Platform.Linux.OpenSslCalls;

namespace Hyperscale.Det.Shell.Platform.Linux;

/// <summary>What OpenSSL reads from and writes to during one call. Each thread has one.</summary>
/// <remarks>It collects what a call writes, so that one system call sends it.</remarks>
[SupportedOSPlatform("linux")]
internal sealed unsafe class OpenSslWire
{
    private const int OutputBytesMax = 128 * 1024;
    private const int SourceAndSink = 0x400;
    private const int RetryRead = 0x01 | 0x08;
    private const int Rejected = 28;

    private static readonly nint Method = NewMethod();

    [ThreadStatic]
    private static OpenSslWire? _ofThread;

    private readonly byte[] _output = GC.AllocateUninitializedArray<byte>(OutputBytesMax);
    private int _written;
    private ITlsOwner? _owner;
    private byte* _input;

    /// <summary>How many bytes of the input OpenSSL has not read.</summary>
    public int Unread { get; private set; }

    /// <summary>Whether OpenSSL has asked for more than the input. A call that fails otherwise has failed for
    /// good.</summary>
    public bool IsStarved { get; private set; }

    /// <summary>Makes a connection use the wire of whichever thread calls it.</summary>
    public static void Attach(nint ssl)
    {
        var bio = NewBio(Method);
        Kernel.Invariant.Holds(bio != 0);
        SetBioReady(bio, 1);
        SetBio(ssl, bio, bio);
    }

    /// <param name="input">Stays pinned until <see cref="End"/>.</param>
    public static OpenSslWire Begin(ITlsOwner owner, byte* input, int length)
    {
        var wire = _ofThread ??= new OpenSslWire();
        wire._input = input;
        (wire._owner, wire.Unread, wire.IsStarved) = (owner, length, false);
        return wire;
    }

    /// <summary>Takes the place of OpenSSL's own check of the server's certificates.</summary>
    [UnmanagedCallersOnly]
    public static int OnChain(nint check, nint argument)
    {
        var sent = SentCertificates(check);
        var chain = new byte[Math.Max(CountOf(sent), 0)][];
        for (var i = 0; i < chain.Length; i++) chain[i] = DerOf(ItemOf(sent, i));
        if (chain.Length > 0 && _ofThread!._owner!.Trusts(chain)) return 1;
        SetCheckError(check, Rejected);
        return 0;
    }

    public void End()
    {
        Flush();
        _owner = null;
    }

    private static byte[] DerOf(nint certificate)
    {
        var der = new byte[Math.Max(WriteCertificate(certificate, null), 0)];
        fixed (byte* start = der)
        {
            var next = start;
            if (der.Length > 0) _ = WriteCertificate(certificate, &next);
        }

        return der;
    }

    private static nint NewMethod()
    {
        var method = NewBioMethod(NewBioIndex() | SourceAndSink, "hyperscale");
        _ = SetBioRead(method, &OnRead);
        _ = SetBioWrite(method, &OnWrite);
        // OpenSSL asks several times for each record whether the kernel encrypts. Its own sink says no, and
        // that a flush has worked, without a call into .NET.
        _ = SetBioControl(method, BioControlOf(NullBioMethod()));
        return method;
    }

    [UnmanagedCallersOnly]
    private static int OnRead(nint bio, byte* target, int room)
    {
        var wire = _ofThread!;
        if (wire.Unread == 0)
        {
            wire.IsStarved = true;
            SetBioFlags(bio, RetryRead);
            return -1;
        }

        var length = Math.Min(room, wire.Unread);
        new ReadOnlySpan<byte>(wire._input, length).CopyTo(new Span<byte>(target, length));
        wire._input += length;
        wire.Unread -= length;
        return length;
    }

    [UnmanagedCallersOnly]
    private static int OnWrite(nint bio, byte* source, int length)
    {
        var wire = _ofThread!;
        if (length > OutputBytesMax - wire._written) wire.Flush();
        var taken = Math.Min(length, OutputBytesMax);
        new ReadOnlySpan<byte>(source, taken).CopyTo(wire._output.AsSpan(wire._written));
        wire._written += taken;
        return taken;
    }

    private void Flush()
    {
        if (_written > 0) _owner!.Transmit(_output.AsSpan(0, _written));
        _written = 0;
    }
}
