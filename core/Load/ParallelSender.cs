using Hyperscale.Det.Jobs;
using Hyperscale.Det.Jobs.Scenarios;
using Hyperscale.Det.Jobs.Scenarios.Http;
using Hyperscale.Det.Jobs.Scenarios.Iterations;
using Hyperscale.Det.Jobs.Scenarios.Pages;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Load.Meters;
using Hyperscale.Det.Results;

namespace Hyperscale.Det.Load;

/// <summary>Sends the parallel steps of one user, and the assets of its pages. The user goes on when all of
/// them have ended.</summary>
/// <remarks>Each request judges its response on a copy of the values. The user merges the copies in the order
/// of the job file.</remarks>
internal sealed class ParallelSender(
    LoadMachine load, LoadUser user, Iteration iteration, IterationTimer timer)
{
    private ParallelBatch? _batch;

    // Whether it waits for a tick to start more of them.
    private bool _startsMore;
    private AssetCache? _cache;
    private PageUrl? _open;

    // The last servers that have chosen HTTP/2.
    private List<string>? _http2Servers;

    /// <summary>The values that the page of the current step was sent with, or has extracted.</summary>
    public IReadOnlyList<string> PageValues => iteration.Judged;

    /// <summary>With the values that a sample of an asset must mask.</summary>
    public SeenRequest DescribePage(string? error) =>
        new SeenRequests(load.Load.Program, iteration).Unanswered(error) with { Taken = [] };

    public void BeginVisit()
    {
        _cache?.Clear();
        _open = null;
    }

    public bool MayGoOn(Instant at) => timer.MayGoOn(at);

    /// <summary>How many requests it may have under way to a server.</summary>
    public int WidthOf(string server) =>
        load.Load.Program.Scenario.Version == HttpVersion.Http2 || _http2Servers?.Contains(server) == true
            ? WorkflowLimits.StreamsOfServerMax
            : WorkflowLimits.ConnectionsOfServerMax;

    /// <summary>A server has answered, which shows its protocol.</summary>
    public void Learn(string server, RequestTiming timing)
    {
        _http2Servers?.Remove(server);
        if (!timing.IsStream) return;
        if (_http2Servers?.Count == WorkflowLimits.ServersOfUserMax) _http2Servers.RemoveAt(0);
        (_http2Servers ??= []).Add(server);
    }

    public void OnEnded(ParallelBatch batch, Instant at)
    {
        if (batch.HasWaiting) StartMore(at);
        else if (batch.IsOver) End(batch);
    }

    public void SendSteps()
    {
        var batch = _batch = new ParallelBatch(load, user, this);
        do
        {
            var fault =
                batch.Count == JobLimits.ParallelMax ? RequestErrors.TooManyParallel : iteration.Fault;
            if (fault is not null)
            {
                user.CountUnsent(fault, load.Now);
                batch.HasUnsent = true;
                break;
            }

            batch.Add(new ParallelStep(batch, iteration.BranchOff()));
        }
        while (iteration.MoveNextInParallel());

        batch.StartWaiting();
    }

    /// <summary>Null if the response needs no further request.</summary>
    public ParallelBatch? FindAssets(in ResponseView view, ref ResponseFaults faults)
    {
        var request = iteration.Current.Step.Request;
        if (request.AssetHosts is null || (!view.IsPage && request.MoreAssets.Count == 0)) return null;

        var isOfScript = iteration.Current.Role == RequestRole.Script;
        _open = HtmlPieces.FindPage(_open, view.Site.ToUrl(), isOfScript, view.Body);
        var page = new PageAssets(_open, request, _cache ??= new AssetCache(), view.Cookies);
        var wanted = page.FindAll(view, load.Parts, load.Now);
        if (wanted.Count > JobLimits.ParallelMax)
            faults = faults with { Whole = RequestErrors.TooManyAssets };
        if (wanted is []) NoteSkipped(page);
        if (wanted is [] || faults.Whole is not null) return null;

        var (batch, row) =
            (new ParallelBatch(load, user, this) { Page = page }, user.Meter.AssetsOf(user.Step));
        foreach (var asset in wanted) batch.Add(new AssetRequest(batch, page, asset, row));
        return batch;
    }

    public void SendAssets(ParallelBatch assets, Instant at)
    {
        _batch = assets;
        StartMore(at);
    }

    /// <summary>The tick has come that it asked for.</summary>
    /// <returns>False if it has not asked for one.</returns>
    public bool TryWake()
    {
        if (_batch is not { } batch) return false;
        _startsMore = false;
        if (MayGoOn(load.Now)) batch.StartWaiting();
        else batch.DropWaiting();
        if (batch.IsOver) End(batch);
        return true;
    }

    /// <summary>The load has ended before that tick.</summary>
    /// <inheritdoc cref="TryWake"/>
    public bool TryAbandon()
    {
        if (_batch is not { } batch) return false;
        Cut(batch, hadMore: true);
        return true;
    }

    private void NoteSkipped(PageAssets page)
    {
        if (page.SkippedHost is { } host)
            user.Meter.TellIfRoom(
                $"a page had assets of {ClippedText.Of(host, 60)}, which 'assets' does not list, "
                + "so they were not loaded");
    }

    // Whatever sends waits for a tick: the host first reads all that has come.
    private void StartMore(Instant at)
    {
        if (!_startsMore) load.Sleep(user, at);
        _startsMore = true;
    }

    private void End(ParallelBatch batch)
    {
        if (batch.IsCut)
        {
            Cut(batch, batch.HadMore);
            load.Plan.Free(user);
            return;
        }

        var at = batch.EndedAt;
        Count(batch);
        if (batch.Page is { } page)
        {
            NoteSkipped(page);
            timer.Groups?.EndStep(hasFailed: false, at, lacksAssets: batch.HasFailed);
        }
        else if (iteration.Join(batch.Branches, batch.HasFailed) is { } fault)
        {
            user.CountUnsent(fault, at);
        }

        user.Think(at, batch.HasUnsent ? IterationPace.AfterUnsent : default);
    }

    /// <param name="hadMore">Whether some of its requests were never sent.</param>
    private void Cut(ParallelBatch batch, bool hadMore)
    {
        Count(batch);
        if (batch is { Page: null, HasFailed: true })
        {
            iteration.Fail();
            timer.Groups?.EndStep(hasFailed: true, load.Now);
        }

        timer.Cut(isInStep: true, hadMore);
    }

    private void Count(ParallelBatch batch)
    {
        (_batch, _startsMore) = (null, false);
        timer.Groups?.Add(batch.Length, batch.Bytes);
        for (var request = batch.Last; request is not null; request = request.Before)
        {
            var step = load.Load.Program.Steps[request.Step].Step;
            timer.RecordParallel(step.PageName ?? step.Name, request);
        }
    }
}
