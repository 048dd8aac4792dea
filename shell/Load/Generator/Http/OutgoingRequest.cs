namespace Hyperscale.Det.Shell.Load.Generator.Http;

/// <summary>A request as a connection sends it. Its bytes stay as they are until it has ended.</summary>
internal sealed record OutgoingRequest
{
    // Time for a second try of the system's, which comes after one.
    private const long ConnectNanosecondsMax = 2_000_000_000;

    /// <summary>The head, and the body without its shared parts.</summary>
    public ReadOnlyMemory<byte> Bytes { get; set; }

    public ReadOnlyMemory<SharedPart> Shared { get; set; }

    public RequestBytes Whole => new(Bytes, Shared);

    public bool IsHead { get; set; }

    /// <summary>Whether it asks the server to close the connection.</summary>
    public bool ClosesConnection { get; set; }

    /// <summary>Whether it asks for a WebSocket.</summary>
    public bool IsHandshake { get; set; }

    /// <summary>For all of it: the connection, TLS and the response.</summary>
    public long TimeoutNanoseconds { get; set; }

    /// <summary>It must not use a connection that was opened before this instant.</summary>
    public long ConnectedSince { get; set; }

    /// <summary>Takes the response; null if only its status and length matter.</summary>
    public ResponseCapture? Capture { get; init; }

    /// <summary>For one of several addresses to answer, before the next one is tried.</summary>
    public long ConnectNanoseconds => Math.Min(TimeoutNanoseconds / 2, ConnectNanosecondsMax);
}
