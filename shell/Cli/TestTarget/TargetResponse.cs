namespace Hyperscale.Det.Shell.Cli.TestTarget;

/// <summary>What the built-in target answers.</summary>
/// <param name="ContentType">Null for none.</param>
internal readonly record struct TargetResponse(int Status, ReadOnlyMemory<byte> Body, string? ContentType)
{
    public static readonly TargetResponse Ok = new(StatusCodes.Status200OK, "ok\n"u8.ToArray(), null);

    public static readonly TargetResponse Unavailable = Ok with
    {
        Status = StatusCodes.Status503ServiceUnavailable,
        Body = "failed on purpose, by --error-rate\n"u8.ToArray(),
    };

    /// <summary>Value of the cookie <c>session</c>; null to set none.</summary>
    public string? Session { get; init; }

    public static TargetResponse Json(int status, ReadOnlyMemory<byte> body) =>
        new(status, body, "application/json");
}
