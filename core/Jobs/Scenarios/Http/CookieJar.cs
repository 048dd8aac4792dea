using System.Buffers;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Jobs.Scenarios.Http;

/// <summary>The cookies of one visitor, as a browser keeps them (RFC 6265, 5.3 and 5.4).</summary>
/// <remarks>Until the next step begins, it also knows what the current step has deleted, and the cookies that
/// it has refused. A job can extract a refused cookie and send it by itself.</remarks>
public sealed class CookieJar
{
    /// <summary>As many as browsers keep. Then the one that was set longest ago goes.</summary>
    public const int OfDomainMax = 180;

    public const int CountMax = 5 * OfDomainMax;

    // In the order in which they are sent: longer paths first, then older ones first.
    private readonly List<Cookie> _cookies = [];
    private long _taken;
    private long _steps;

    // When the last response came or the step began.
    private WallTime _now;

    public bool IsEmpty => _cookies.Count == 0;

    /// <summary>The step that it serves. Parallel steps share a jar, so each sets its own number again.
    /// </summary>
    public long Step { get; set; }

    /// <summary>Grows when a cookie is new, or gets another value.</summary>
    internal long Changes { get; private set; }

    public void Clear() => _cookies.Clear();

    public void BeginStep(WallTime now)
    {
        (Step, _now) = (++_steps, now);
        for (var i = _cookies.Count - 1; i >= 0; i--)
            if (_cookies[i].IsRefused || _cookies[i].IsOver(now)) _cookies.RemoveAt(i);
    }

    /// <summary>Takes the cookies that a response sets.</summary>
    /// <param name="headers">Header lines, each with a line feed at its end.</param>
    public void Take(ReadOnlySpan<byte> headers, in CookieSite from, WallTime now)
    {
        _now = now;
        while (HeaderLines.TryNext(ref headers, "Set-Cookie", out var text))
        {
            if (Cookie.Read(text, from, now) is not { } cookie) continue;
            cookie.IsRefused |= !from.IsSecure && HidesSecure(cookie);
            (cookie.Number, cookie.Step) = (++_taken, Step);
            Add(cookie);
        }
    }

    /// <summary>Writes the value of the Cookie header for a request; nothing if there are no cookies for it.
    /// </summary>
    /// <param name="own">The Cookie header of the job. Its cookies come first, and replace those of the same
    /// name, unless a redirect of this step has set or deleted them.</param>
    public void Write(IBufferWriter<byte> header, in CookieSite to, ReadOnlySpan<byte> own)
    {
        var isFirst = true;
        for (var rest = own; !rest.IsEmpty;)
        {
            // As the job has written it.
            var pair = rest.IndexOf((byte)';') is >= 0 and var end ? rest[..end] : rest;
            if (Cookie.TakePair(ref rest, out var name, out _) && IsChangedByStep(name, to)) continue;
            if (!isFirst) Put(header, ";"u8);
            Put(header, isFirst ? pair.TrimStart((byte)' ') : pair);
            isFirst &= pair.Trim((byte)' ').IsEmpty;
        }

        foreach (var cookie in _cookies)
        {
            if (cookie.IsOver(_now) || !cookie.GoesTo(to)) continue;
            if (Has(own, cookie.Name) && !IsChangedByStep(cookie.Name, to)) continue;
            if (!isFirst) Put(header, "; "u8);
            Put(header, cookie.Name);
            Put(header, "="u8);
            Put(header, cookie.Value);
            isFirst = false;
        }
    }

    /// <summary>The value of a cookie that this step has set, or else of one that the host has set before.
    /// Among several, one that goes to the site wins, and then the last one.</summary>
    internal string? Find(ReadOnlySpan<byte> name, in CookieSite site, bool isOfStep)
    {
        var (best, bestRank) = ((Cookie?)null, (false, false, false, 0L));
        foreach (var cookie in _cookies)
        {
            if (!cookie.Name.SequenceEqual(name) || cookie.IsOver(_now)) continue;
            if (!IsOfStep(cookie) && (isOfStep || !cookie.HasHost(site.Host))) continue;
            var rank = (IsOfStep(cookie), !cookie.IsRefused, cookie.GoesTo(site), cookie.Number);
            if (rank.CompareTo(bestRank) > 0) (best, bestRank) = (cookie, rank);
        }

        return best is null ? null : HeaderLines.TextOf(best.Value);
    }

    private static void Put(IBufferWriter<byte> header, ReadOnlySpan<byte> bytes)
    {
        bytes.CopyTo(header.GetSpan(bytes.Length));
        header.Advance(bytes.Length);
    }

    private static bool Has(ReadOnlySpan<byte> header, ReadOnlySpan<byte> name)
    {
        while (!header.IsEmpty)
            if (Cookie.TakePair(ref header, out var other, out _) && other.SequenceEqual(name)) return true;
        return false;
    }

    private bool IsOfStep(Cookie cookie) => cookie.Step == Step;

    private bool IsChangedByStep(ReadOnlySpan<byte> name, in CookieSite site)
    {
        foreach (var cookie in _cookies)
            if (IsOfStep(cookie) && cookie.Name.SequenceEqual(name) && cookie.GoesTo(site)) return true;
        return false;
    }

    // Browsers let no response without TLS replace or hide a cookie that is for TLS only.
    private bool HidesSecure(Cookie cookie)
    {
        foreach (var kept in _cookies)
        {
            if (kept.IsSecure && !kept.IsRefused && !kept.IsOver(_now) && kept.Name.SequenceEqual(cookie.Name)
                && CookieSite.IsBelow(cookie.Path, kept.Path)
                && (CookieSite.IsWithin(kept.Domain, cookie.Domain)
                    || CookieSite.IsWithin(cookie.Domain, kept.Domain)))
                return true;
        }

        return false;
    }

    private void Add(Cookie cookie)
    {
        var (place, ofDomain) = (0, 0);
        for (var i = 0; i < _cookies.Count; i++)
        {
            var kept = _cookies[i];
            if (cookie.Replaces(kept))
            {
                if (!kept.IsOver(_now))
                {
                    if (cookie.IsOver(_now) || !cookie.Value.SequenceEqual(kept.Value)) Changes++;
                    _cookies[i] = cookie;
                    return;
                }

                _cookies.RemoveAt(i--);
                continue;
            }

            if (kept.Path.Length >= cookie.Path.Length) place = i + 1;
            if (kept.Domain.SequenceEqual(cookie.Domain)) ofDomain++;
        }

        _cookies.Insert(place, cookie);
        if (!cookie.IsOver(_now)) Changes++;
        if (ofDomain >= OfDomainMax) Evict(cookie.Domain);
        else if (_cookies.Count > CountMax) Evict(default);
    }

    // Cookies that are never sent go first. An empty domain stands for all.
    private void Evict(ReadOnlySpan<byte> domain)
    {
        var (first, firstRank) = (0, (true, long.MaxValue));
        for (var i = 0; i < _cookies.Count; i++)
        {
            var cookie = _cookies[i];
            if (!domain.IsEmpty && !cookie.Domain.SequenceEqual(domain)) continue;
            var rank = (!cookie.IsRefused && !cookie.IsOver(_now), cookie.Number);
            if (rank.CompareTo(firstRank) < 0) (first, firstRank) = (i, rank);
        }

        _cookies.RemoveAt(first);
    }
}
