namespace Hyperscale.Det.Shell.Cli.JobFiles.Import.Recordings;

/// <summary>Tells the cookies that the job gets from its own answers from those that it must bring.</summary>
internal sealed class HarCookies(ConvertedJob job)
{
    // The values that the answers of the steps have set, by name.
    private readonly Dictionary<string, HashSet<string>> _set = [];
    private readonly SortedSet<string> _brought = new(StringComparer.Ordinal);
    private readonly SortedSet<string> _changed = new(StringComparer.Ordinal);

    public bool IsEmpty => _set.Count == 0 && _brought.Count == 0;

    /// <summary>Leaves in the request only the cookies that no earlier step gets.</summary>
    public void Take(RecordedRequest request, HarEntry entry)
    {
        // HTTP/2 can have a line for each cookie.
        var sent = request.Headers.Where(header => RecordedRequest.Is(header.Name, "Cookie"))
            .SelectMany(header => header.Value.Split(';', StringSplitOptions.TrimEntries))
            .Where(cookie => cookie != "").ToList();
        if (sent.Count == 0) sent = [.. entry.Request["cookies"].Pairs.Select(Written)];
        request.Remove("Cookie");
        var own = sent.FindAll(cookie => !_set.ContainsKey(NameOf(cookie)));
        if (own.Count > 0) request.Headers.Add(("Cookie", string.Join("; ", own)));
        _brought.UnionWith(own.Select(NameOf));
        _changed.UnionWith(sent
            .Where(cookie => _set.GetValueOrDefault(NameOf(cookie))?.Contains(cookie) == false)
            .Select(NameOf));
        var lines = entry.Response["headers"].Pairs
            .Where(header => RecordedRequest.Is(header.Name, "Set-Cookie"))
            .SelectMany(header => header.Value.Split('\n')).Select(line => line.Split(';')[0].Trim());
        foreach (var cookie in lines.Concat(entry.Response["cookies"].Pairs.Select(Written)))
        {
            _set.TryAdd(NameOf(cookie), []);
            _set[NameOf(cookie)].Add(cookie);
        }
    }

    public void Tell()
    {
        if (_brought.Count > 0)
            job.Note($"all users send the recorded values of the cookies {string.Join(", ", _brought)}, "
                + "because no earlier step gets them; they may expire");
        if (_changed.Count > 0)
            job.Note($"the browser changed the cookies {string.Join(", ", _changed)}; the job sends them as "
                + "its responses set them");
    }

    private static string NameOf(string cookie) => cookie.Split('=')[0].Trim();

    private static string Written((string Name, string Value) cookie) => $"{cookie.Name}={cookie.Value}";
}
