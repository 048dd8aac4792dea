using Hyperscale.Det.Jobs.Scenarios;
using Hyperscale.Det.Jobs.Scenarios.Bodies;
using Hyperscale.Det.Jobs.Scenarios.Http;
using Hyperscale.Det.Jobs.Scenarios.Iterations;
using Hyperscale.Det.Jobs.Scenarios.Pages;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Load.Meters;
using Hyperscale.Det.Results;

namespace Hyperscale.Det.Load;

/// <summary>The request for one image, script or style. Its failure fails no step, as in a browser.</summary>
/// <remarks>A redirect leads to another asset, so the rules for hosts and the cache hold for it too.
/// </remarks>
public sealed class AssetRequest : ParallelRequest
{
    private const int NotFound = 404;
    private const int Gone = 410;

    private readonly PageAssets _page;
    private readonly WantedAsset _asset;

    internal AssetRequest(ParallelBatch batch, PageAssets page, WantedAsset asset, int row)
        : base(batch, row, asset.Url.HasServerOf(page.Page) ? page.Server : asset.Url.Server) =>
        (_page, _asset) = (page, asset);

    public PageUrl Url => _asset.Url;

    public PageUrl Page => _page.Page;

    public AssetKind Kind => _asset.Kind;

    /// <inheritdoc cref="CachedAsset.Validators"/>
    public string? Validators => _asset.Known?.Validators;

    /// <summary>That of its page.</summary>
    public override int Step => User.Step;

    public override IReadOnlyList<string> Values => Batch.Sender.PageValues;

    public override bool MayShowSuccess => false;

    // The slowest traced requests are steps.
    private protected override IterationTrace? Trace => null;

    public override void OnRedirected(Response response) =>
        throw new System.Diagnostics.UnreachableException("a host follows no redirect of an asset");

    public override void OnResponse(
        Response response, in ResponseView view, ResponseFaults faults, RequestTiming timing)
    {
        var load = Batch.Load;
        load.OnInput(response.At);
        var error = response.Status >= 400 ? Iteration.NameStatus(response.Status) : null;
        var location = FindLocation(view, ref error);
        if (error is null)
            _page.Cache.Store(_asset.Key, _asset.Known, view, location, response.At, load.Wall);
        if (location is not null && _page.Want(location, _asset.Redirects + 1, response.At) is { } next)
        {
            var redirected = next with { Kind = Kind };
            Batch.Add(new AssetRequest(Batch, _page, redirected, Row) { Before = this });
        }

        if (IsWatched(Sampled(error)))
        {
            var seen = Describe(error) with { Status = response.Status, BodyBytes = response.Bytes };
            Show(seen with { Latency = response.Latency }, response.At);
        }

        Count(error, response.Latency, response.Bytes, response.At);
        Meter.Assets.Count(Url, error, response.Latency);
        // Many healthy pages lack an icon or an image.
        var isCode = Kind is AssetKind.Script or AssetKind.Style;
        if (response.Status is NotFound or Gone && !isCode && !Batch.LacksImage)
        {
            Batch.LacksImage = true;
            Meter.ExcuseImage(Row);
        }

        End(response.At);
    }

    // A broken URL in a page is the target's error, and no browser would send it.
    public override void OnUnsendable(string fault, Instant now)
    {
        Batch.Load.OnInput(now);
        Meter.Refuse(Row, $"{RequestErrors.NotSent}{fault}", now);
        End(now);
    }

    private protected override void CountUnsent(string error, Instant now)
    {
        // The page counts as dropped, and only once, so that its assets outweigh no step.
        if (!Batch.HasUnsent) Meter.Refuse(Step, error, now);
        Meter.Refuse(Row, error, now);
    }

    private protected override void OnUnanswered(string error, Instant at)
    {
        Meter.Assets.Count(Url, error, Length);
        if (IsWatched(Sampled(error))) Show(Describe(error), at);
    }

    // Its samples stand among those of its step.
    private static string? Sampled(string? error) => error is null ? null : $"asset: {error}";

    private SeenRequest Describe(string? error) =>
        Batch.Sender.DescribePage(Sampled(error)) with { IsAsset = true };

    private PageUrl? FindLocation(in ResponseView view, ref string? error)
    {
        var headers = view.HeaderBytes;
        if (!Redirect.IsStatus(view.Status) || !HeaderLines.TryNext(ref headers, "Location", out var text))
            return null;

        var location = _asset.Redirects < PageAssets.RedirectsMax ? Url.Resolve(text) : null;
        if (location is null)
            error = _asset.Redirects < PageAssets.RedirectsMax
                ? RequestErrors.RedirectNotHttp
                : RequestErrors.TooManyRedirects;
        return location;
    }
}
