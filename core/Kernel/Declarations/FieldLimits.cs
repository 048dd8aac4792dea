namespace Hyperscale.Det.Kernel.Declarations;

/// <summary>Bounds that several fields of a job file share. Stored jobs rely on them, so none may shrink.
/// </summary>
public static class FieldLimits
{
    public const int NameLengthMax = 128;
    public const int FileNameLengthMax = 256;
    public const int UrlLengthMax = 8192;
    public const int HeaderLengthMax = 8192;
    public const int MethodLengthMax = 32;
    public const int RedirectsMax = 20;
    public const int TextLengthMax = 32 * 1024;
    public const int BodyLengthMax = 256 * 1024;

    /// <summary>Items of most lists and maps, such as steps, headers and checks.</summary>
    public const int PartsMax = 64;

    /// <summary>Steps of a workflow. Five minutes in a single-page application make about 400.</summary>
    public const int StepsMax = 1000;

    public const long DaySeconds = 24 * 3600;
    public const long DurationSecondsMax = 30 * DaySeconds;
}
