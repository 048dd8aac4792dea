using System.Text;
using Hyperscale.Det.Jobs.Scenarios;
using Hyperscale.Det.Jobs.Scenarios.Bodies;
using Hyperscale.Det.Jobs.Scenarios.Http;
using Hyperscale.Det.Jobs.Scenarios.Pages;
using Hyperscale.Det.Shell.Load.Generator.Http;

namespace Hyperscale.Det.Shell.Load.Generator.Steps;

/// <summary>A request that a page decides: for a link, a form or an asset.</summary>
internal sealed record PageRequest(PageUrl Page, PageUrl Url)
{
    public string Method => Body is null ? "GET" : "POST";

    /// <summary>Null for a link or a form.</summary>
    public AssetKind? Asset { get; init; }

    public bool IsAsset => Asset is not null;

    /// <summary>Whole header lines; null unless the cache has the asset.</summary>
    public string? Validators { get; init; }

    /// <summary>Null unless a form is posted.</summary>
    public (string Type, List<byte[]> Pieces)? Body { get; private init; }

    /// <param name="fileOf">The bytes of a file that came with the job.</param>
    public static PageRequest Of(ClickedRequest click, Func<string, byte[]> fileOf)
    {
        var request = new PageRequest(click.Page, click.Url);
        if (click.Entries is not { } entries) return request;

        var form = new FormWriter(entries, click.Charset);
        var path = click.Url.Target.Split('?')[0];
        return click.Encoding switch
        {
            FormEncoding.Query =>
                request with { Url = click.Url with { Target = $"{path}?{form.Encode()}" } },
            FormEncoding.UrlEncoded =>
                request with { Body = (StepBody.FormType, [Encoding.ASCII.GetBytes(form.Encode())]) },
            FormEncoding.Multipart =>
                request with { Body = (StepBody.MultipartType, form.ListParts(fileOf)) },
            FormEncoding.PlainText => request with { Body = ("text/plain", form.ListLines()) },
        };
    }

    /// <summary>Whether a header of the step has no place in it.</summary>
    /// <param name="header">With its colon.</param>
    public bool Replaces(string header) => Begins(header, "Content-") || (IsAsset
        && (Begins(header, "Accept:") || Begins(header, "Referer:") || Begins(header, "Origin:")
            || Begins(header, "If-") || Begins(header, "Range:") || Begins(header, "Sec-Fetch-")
            || Begins(header, "Upgrade-Insecure-Requests:")));

    /// <summary>Adds what a browser tells of the page, as its default policy for referrers allows.</summary>
    /// <param name="isOwn">Whether the step has a header of a name itself.</param>
    public void AddHeaders(ByteBuffer buffer, Hop hop, Func<string, bool> isOwn)
    {
        var isTls = hop.To.Origin.IsTls;
        var isSameServer = Page.IsTls == isTls && Ascii.Equals(hop.To.Host, Page.Host);
        if (Asset is { } kind) buffer.Add(BrowserHeaders.GetLines(kind));
        if (IsAsset || !isOwn("Sec-Fetch-Site: "))
        {
            var site =
                isSameServer ? "same-origin" : BrowserHeaders.DescribeOtherServer(Page, hop.To.ToUrl());
            buffer.Add("Sec-Fetch-Site: "u8);
            buffer.Add(site);
            buffer.Add("\r\n"u8);
        }

        if (Validators is not null) buffer.Add(Validators);
        if (Body is not null && hop.KeepsMethod && !isOwn("Origin: "))
            buffer.Add($"Origin: {Page.Server}\r\n");
        if ((Page.IsTls && !isTls) || (!IsAsset && isOwn("Referer: "))) return;

        buffer.Add(Page.IsTls ? "Referer: https://"u8 : "Referer: http://"u8);
        buffer.Add(Page.Host);
        buffer.Add(isSameServer ? Page.Target : "/");
        buffer.Add("\r\n"u8);
    }

    private static bool Begins(string header, string start) =>
        header.StartsWith(start, StringComparison.OrdinalIgnoreCase);
}
