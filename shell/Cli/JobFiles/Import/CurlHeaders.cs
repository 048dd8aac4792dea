namespace Hyperscale.Det.Shell.Cli.JobFiles.Import;

/// <summary>The headers that curl sends: those of <c>-H</c>, and its own unless <c>-H</c> names
/// them.</summary>
internal sealed class CurlHeaders
{
    private readonly List<(string Name, string Value)> _given = [];
    private readonly HashSet<string> _named = new(StringComparer.OrdinalIgnoreCase);
    private readonly CurlOptions _options;
    private readonly ConvertedJob _job;

    public CurlHeaders(CurlOptions options, CurlData data, ConvertedJob job)
    {
        (_options, _job) = (options, job);
        foreach (var (_, value) in options.All("header"))
        {
            var lines = value is ['@', .. var file] ? data.Read(file).Split('\r', '\n') : [value];
            foreach (var line in lines.Where(line => line != "")) Read(line);
        }
    }

    /// <summary>Whether <c>-H</c> sets or removes it.</summary>
    public bool Names(string header) => _named.Contains(header);

    /// <param name="type">What curl takes the body for; null if it does not say.</param>
    public void AddTo(RecordedRequest request, string? type)
    {
        var isJson = _options.Has("json");
        var referer = _options.Last("referer");
        if (referer?.EndsWith(";auto", StringComparison.Ordinal) == true)
        {
            referer = referer[..^";auto".Length];
            _job.Note("left out ;auto of --referer; the job keeps the header Referer after a redirect");
        }

        var cookies = _options.All("cookie").Select(option => option.Value).Where(IsCookie);
        (string Name, string? Value)[] own =
        [
            // The exact version of the user's curl is not known.
            ("User-Agent", _options.Last("user-agent") ?? "curl/8"),
            ("Accept", isJson ? RequestBodies.Json : "*/*"),
            ("Accept-Encoding", _options.Has("compressed") ? "deflate, gzip, br, zstd" : null),
            ("Referer", referer),
            ("Cookie", string.Join("; ", cookies)),
            ("Range", Range(request)),
            ("Content-Type", isJson ? RequestBodies.Json : type),
        ];
        request.Headers.AddRange(
            from header in own
            where !string.IsNullOrEmpty(header.Value) && !Names(header.Name)
            select (header.Name, header.Value.Trim(' ', '\t')));
        request.Headers.AddRange(_given);
    }

    /// <summary>Whether a value of <c>-b</c> has cookies; otherwise it names a file.</summary>
    public static bool IsCookie(string value) => value.Contains('=', StringComparison.Ordinal);

    // With a body, curl makes another header of it.
    private string? Range(RecordedRequest request) =>
        request.HasBody || _options.Last("range") is not { } range ? null
        : range.Contains('-', StringComparison.Ordinal) ? $"bytes={range}" : $"bytes={range}-";

    // "Name:" removes a header, and "Name;" is one without a text.
    private void Read(string line)
    {
        var (name, value) = line.Split(':', 2) switch
        {
            [not "" and var first, var rest] =>
                (first, rest.Trim(' ', '\t', '\r', '\n') is not "" and var text ? text : null),
            [[_, .., ';']] => (line[..^1], ""),
            _ => (null, null),
        };
        if (name is null)
        {
            _job.Note($"left out the header {RawText.Shown(line)}, which is not of the form 'Name: value'");
            return;
        }

        var isFirst = _named.Add(name);
        var isHost = RecordedRequest.Is(name, "Host");
        if (isHost && string.IsNullOrEmpty(value)) _job.Note("the job always sends the header Host");
        else if (value is not null && (isFirst || !isHost)) _given.Add((name, value));
    }
}
