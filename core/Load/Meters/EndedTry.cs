namespace Hyperscale.Det.Load.Meters;

/// <summary>Whether a request is sent again.</summary>
public enum Resend : byte
{
    No,
    Yes,

    /// <summary>Only if the connection shows that the server had no byte of it. To find that out costs a
    /// system call.</summary>
    IfNothingArrived,
}

/// <summary>How one try of a request has ended, in HTTP/1.1 or HTTP/2.</summary>
/// <remarks>A server carries out each request at most once. So a request is sent again only if the server
/// has certainly not processed it.</remarks>
public readonly record struct EndedTry
{
    private const int RequestTimeout = 408;

    /// <summary>Whether this was its second try.</summary>
    public bool IsResent { get; init; }

    /// <summary>Whether its connection has carried an earlier request.</summary>
    public bool IsConnectionUsed { get; init; }

    /// <summary>Whether the connection ended before the response began.</summary>
    public bool IsClosedWithoutAnswer { get; init; }

    /// <summary>0 without a response.</summary>
    public int Status { get; init; }

    /// <summary>Whether the server has said that it did not process the stream (RFC 9113, 8.7).</summary>
    public bool IsTurnedAway { get; init; }

    /// <summary>Whether the server has asked for HTTP/1.1 in place of a response.</summary>
    public bool NeedsHttp1 { get; init; }

    /// <summary>Whether the job allows HTTP/1.1 in place of HTTP/2.</summary>
    public bool MayFallBack { get; init; }

    public Resend DecideResend()
    {
        // A server that refuses twice, or closes a new connection, is not well. That must show.
        if (IsResent) return Resend.No;
        if (IsTurnedAway || (NeedsHttp1 && MayFallBack)) return Resend.Yes;
        if (!IsConnectionUsed) return Resend.No;

        // Some servers say 408 when they close an idle connection.
        var mayBeIdleClose = IsClosedWithoutAnswer || Status == RequestTimeout;
        return mayBeIdleClose ? Resend.IfNothingArrived : Resend.No;
    }
}
