namespace Hyperscale.Det.Shell.Cli.JobFiles.Import;

/// <summary>A request as curl or a browser sends it. It has at most one of the three kinds of body.</summary>
/// <remarks>Bodies are <see cref="RawText"/>.</remarks>
internal sealed class RecordedRequest(string method, RecordedUrl url)
{
    public string Method => method;

    public RecordedUrl Url => url;

    public List<(string Name, string Value)> Headers { get; } = [];

    public string? Body { get; set; }

    /// <summary>The path of the file that is the body.</summary>
    public string? BodyFile { get; set; }

    public IReadOnlyList<RecordedPart>? Parts { get; set; }

    public bool HasBody => Body is not null || BodyFile is not null || Parts is not null;

    /// <summary>The first value of a header; null without it.</summary>
    public string? Header(string name) => Headers.Find(header => Is(header.Name, name)).Value;

    public void Remove(string name) => Headers.RemoveAll(header => Is(header.Name, name));

    /// <summary>How notes name it.</summary>
    public override string ToString() => RawText.Shown($"{method} {url.Path}");

    public static bool Is(string a, string b) => a.Equals(b, StringComparison.OrdinalIgnoreCase);
}

/// <summary>A part of a multipart body. It has a content, or the path of a file.</summary>
/// <param name="Name">Empty if it has none.</param>
internal sealed record RecordedPart(string Name, string? Content, string? Path)
{
    /// <summary>The file name that the server is told.</summary>
    public string? FileName { get; init; }

    public string? Type { get; init; }

    /// <summary>Further lines of its head.</summary>
    public IReadOnlyList<string> Headers { get; init; } = [];
}
