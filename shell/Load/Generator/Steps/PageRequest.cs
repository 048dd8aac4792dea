using System.Net;
using System.Text;
using Hyperscale.Det.Jobs.Scenarios.Bodies;
using Hyperscale.Det.Jobs.Scenarios.Http;
using Hyperscale.Det.Jobs.Scenarios.Pages;
using Hyperscale.Det.Shell.Load.Generator.Http;

namespace Hyperscale.Det.Shell.Load.Generator.Steps;

/// <summary>A request that a page decides: for a link, a form or an asset.</summary>
internal sealed record PageRequest(PageUrl Page, PageUrl Url)
{
    public string Method => Body is null ? "GET" : "POST";

    public bool IsAsset { get; init; }

    /// <summary>Whole header lines; null unless the cache has the asset.</summary>
    public string? Validators { get; init; }

    /// <summary>Null unless a form is posted.</summary>
    public (string Type, List<byte[]> Pieces)? Body { get; private init; }

    /// <param name="fileOf">The bytes of a file that came with the job.</param>
    public static PageRequest Of(ClickedRequest click, Func<string, byte[]> fileOf)
    {
        var request = new PageRequest(click.Page, click.Url);
        if (click.Entries is not { } entries) return request;
        var path = click.Url.Target.Split('?')[0];
        return click.Encoding switch
        {
            FormEncoding.Query =>
                request with { Url = click.Url with { Target = $"{path}?{Encoded(entries)}" } },
            FormEncoding.UrlEncoded => request with { Body = (StepBody.FormType, [Utf8(Encoded(entries))]) },
            FormEncoding.Multipart =>
                request with { Body = (StepBody.MultipartType, Parts(entries, fileOf)) },
            FormEncoding.PlainText => request with
            {
                Body = ("text/plain", [.. entries.Select(one => Utf8($"{one.Name}={TextOf(one)}\r\n"))]),
            },
        };
    }

    /// <summary>Whether a header of the step has no place in it.</summary>
    /// <param name="header">With its colon.</param>
    public bool Replaces(string header) => Begins(header, "Content-") || (IsAsset
        && (Begins(header, "Accept:") || Begins(header, "Referer:") || Begins(header, "Origin:")
            || Begins(header, "If-") || Begins(header, "Range:")));

    /// <summary>Adds what a browser tells of the page, as its default policy for referrers allows.</summary>
    /// <param name="isOwn">Whether the step has a header of a name itself.</param>
    public void AddHeaders(ByteBuffer buffer, Hop hop, Func<string, bool> isOwn)
    {
        var isTls = hop.To.Origin.IsTls;
        if (IsAsset) buffer.Add("Accept: */*\r\n"u8);
        if (Validators is not null) buffer.Add(Validators);
        if (Body is not null && hop.KeepsMethod && !isOwn("Origin: "))
            buffer.Add($"Origin: {Page.Server}\r\n");
        if ((Page.IsTls && !isTls) || (!IsAsset && isOwn("Referer: "))) return;

        var isSameServer = Page.IsTls == isTls && Ascii.Equals(hop.To.Host, Page.Host);
        buffer.Add(Page.IsTls ? "Referer: https://"u8 : "Referer: http://"u8);
        buffer.Add(Page.Host);
        buffer.Add(isSameServer ? Page.Target : "/");
        buffer.Add("\r\n"u8);
    }

    private static bool Begins(string header, string start) =>
        header.StartsWith(start, StringComparison.OrdinalIgnoreCase);

    private static string Encoded(IEnumerable<FormEntry> entries) => string.Join(
        '&', entries.Select(one => $"{WebUtility.UrlEncode(one.Name)}={WebUtility.UrlEncode(TextOf(one))}"));

    // Only a multipart form has room for a file. Browsers end each line of a text with CR LF.
    private static string TextOf(FormEntry entry) => entry.IsUpload
        ? entry.Value.Split('/')[^1]
        : entry.Value.Replace("\r\n", "\n", StringComparison.Ordinal).Replace('\r', '\n')
            .Replace("\n", "\r\n", StringComparison.Ordinal);

    private static List<byte[]> Parts(IEnumerable<FormEntry> entries, Func<string, byte[]> fileOf) =>
    [
        .. entries.SelectMany(one => (byte[][])
        [
            Utf8(StepBody.HeadOfPart(one.Name, one.IsUpload ? one.Value : null, one.ContentType)),
            !one.IsUpload ? Utf8(TextOf(one)) : one.Value == "" ? [] : fileOf(one.Value),
            Utf8("\r\n"),
        ]),
        Utf8(StepBody.EndOfParts),
    ];

    private static byte[] Utf8(string text) => Encoding.UTF8.GetBytes(text);
}
