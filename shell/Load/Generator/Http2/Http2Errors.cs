namespace Hyperscale.Det.Shell.Load.Generator.Http2;

/// <summary>The error codes of HTTP/2 (RFC 9113, 7), and names for requests that fail only there.</summary>
internal static class Http2Errors
{
    public const int None = 0;
    public const int Protocol = 1;
    public const int Internal = 2;
    public const int FlowControl = 3;
    public const int FrameSize = 6;
    public const int RefusedStream = 7;
    public const int Cancel = 8;
    public const int Compression = 9;
    public const int Calm = 11;
    public const int Http1Required = 13;

    public const string Refused = "stream refused";

    /// <summary>The request was on its way when the server said that it takes no more.</summary>
    public const string TooLate = "stream refused: GOAWAY";

    private static readonly string[] Codes =
    [
        "NO_ERROR", "PROTOCOL_ERROR", "INTERNAL_ERROR", "FLOW_CONTROL_ERROR", "SETTINGS_TIMEOUT",
        "STREAM_CLOSED", "FRAME_SIZE_ERROR", "REFUSED_STREAM", "CANCEL", "COMPRESSION_ERROR", "CONNECT_ERROR",
        "ENHANCE_YOUR_CALM", "INADEQUATE_SECURITY", "HTTP_1_1_REQUIRED", "unknown code",
    ];

    private static readonly string[] Resets = Array.ConvertAll(Codes, code => $"stream reset: {code}");

    public static string OfReset(uint code) => code == RefusedStream ? Refused : Resets[IndexOf(code)];

    public static string OfGoAway(uint code) => $"connection closed: {Codes[IndexOf(code)]}";

    private static int IndexOf(uint code) => (int)Math.Min(code, Codes.Length - 1);
}
