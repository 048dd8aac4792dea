namespace Hyperscale.Det.Foundations.Files;

/// <summary>Limits of the files of jobs.</summary>
public static class FileLimits
{
    /// <summary>Files of one job.</summary>
    public const int FilesMax = 32;

    /// <summary>32 MiB.</summary>
    public const int BytesMax = 32 * 1024 * 1024;

    /// <summary>All files of a job together: 64 MiB.</summary>
    public const int JobBytesMax = 64 * 1024 * 1024;

    /// <summary>Files travel in pieces of this length; the last one can be shorter.</summary>
    public const int PieceBytes = 128 * 1024;

    /// <summary>How many pieces are asked for before the first of them arrives.</summary>
    public const int PiecesAhead = 4;

    /// <summary>Files that a node keeps, however small they are. Each open job can have a key.
    /// </summary>
    public const int StoredMax = 30_000;

    /// <summary>Pieces that a node reads from its disk at the same time. It ignores further questions, which
    /// are repeated.</summary>
    public const int ReadsMax = 256;
}
