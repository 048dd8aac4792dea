using Hyperscale.Det.Jobs.Scenarios.Http;
using Hyperscale.Det.Kernel.Declarations;

namespace Hyperscale.Det.Shell.Cli.JobFiles.Import.Recordings;

/// <summary>A recorded request with the redirects that the browser has followed.</summary>
internal sealed class HarExchange(HarEntry first)
{
    private readonly List<HarEntry> _entries = [first];

    public HarEntry First => first;

    public HarEntry Last => _entries[^1];

    public IReadOnlyList<HarEntry> Entries => _entries;

    public DateTimeOffset End =>
        Last.Start.Year == DateTimeOffset.MaxValue.Year ? Last.Start : Last.Start + Last.Time;

    /// <param name="entries">In the order of their starts.</param>
    /// <param name="isKept">Whether the job may send this request.</param>
    public static List<HarExchange> List(IEnumerable<HarEntry> entries, Func<HarEntry, bool> isKept)
    {
        var exchanges = new List<HarExchange>();
        var redirected = new Dictionary<PageUrl, HarExchange>();
        foreach (var entry in entries)
        {
            if (!isKept(entry) || entry.IsWebSocket)
            {
                exchanges.Add(new HarExchange(entry));
                continue;
            }

            if (redirected.Remove(entry.PageUrl, out var exchange) && exchange.IsFollowedBy(entry))
                exchange._entries.Add(entry);
            else
                exchanges.Add(exchange = new HarExchange(entry));
            if (entry.Location is { Length: > 0 } location && entry.PageUrl.Resolve(location) is { } next)
                redirected[next] = exchange;
        }

        return exchanges;
    }

    private bool IsFollowedBy(HarEntry next) => _entries.Count <= FieldLimits.RedirectsMax
        && Redirect.IsStatus(Last.Status)
        && next.Method == (Redirect.KeepsMethod(Last.Status, Last.Method) ? Last.Method : "GET");
}
