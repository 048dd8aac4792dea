using Hyperscale.Det.Jobs;
using Hyperscale.Det.Jobs.Scenarios;
using Hyperscale.Det.Jobs.Scenarios.Pages;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Load.Meters;
using Hyperscale.Det.Results;

namespace Hyperscale.Det.Load;

/// <summary>Parallel steps, and the assets of a page. The user goes on when all of them have ended.</summary>
public sealed partial class LoadUser
{
    private ParallelBatch? _batch;

    // Whether it waits for a tick to start more of them.
    private bool _startsMore;
    private AssetCache? _cache;

    // The last servers that have chosen HTTP/2.
    private List<string>? _http2Servers;

    /// <summary>The values that the page of the current step was sent with, or has extracted.</summary>
    internal IReadOnlyList<string> PageValues => _iteration.Judged;

    /// <summary>With the values that a sample of an asset must mask.</summary>
    internal SeenRequest DescribePage(string? error) => Seen.Unanswered(error) with { Taken = [] };

    internal bool MayGoOn(Instant at) => _timer.MayGoOn(at);

    /// <summary>How many requests it may have under way to a server.</summary>
    internal int WidthOf(string server) =>
        _load.Load.Program.Scenario.Version == HttpVersion.Http2 || _http2Servers?.Contains(server) == true
            ? WorkflowLimits.StreamsOfServerMax
            : WorkflowLimits.ConnectionsOfServerMax;

    internal void OnParallelTimed(bool isOpen) => IsOpen = isOpen;

    /// <summary>A server has answered, which shows its protocol.</summary>
    internal void Learn(string server, RequestTiming timing)
    {
        _http2Servers?.Remove(server);
        if (!timing.IsStream) return;
        if (_http2Servers?.Count == WorkflowLimits.ServersOfUserMax) _http2Servers.RemoveAt(0);
        (_http2Servers ??= []).Add(server);
    }

    internal void OnParallelEnded(ParallelBatch batch, Instant at)
    {
        _hasSent = true;
        if (batch.HasWaiting) StartMore(at);
        else if (batch.IsOver) EndParallel(batch);
    }

    private void SendInParallel()
    {
        var batch = _batch = new ParallelBatch(_load, this);
        do
        {
            var fault = batch.Count == JobLimits.ParallelMax ? RequestErrors.TooManyParallel : _iteration.Fault;
            if (fault is not null)
            {
                CountUnsent(fault, _load.Now);
                batch.HasUnsent = true;
                break;
            }

            batch.Add(new ParallelStep(batch, _iteration.BranchOff()));
        }
        while (_iteration.MoveNextInParallel());

        batch.StartWaiting();
    }

    /// <summary>Null if the response needs no further request.</summary>
    private ParallelBatch? FindAssets(in ResponseView view, ref ResponseFaults faults)
    {
        if (_iteration.Current.Step.Request.AssetHosts is not { } hosts || !view.IsPage) return null;

        var page = new PageAssets(view.Site.ToUrl(), hosts, _cache ??= new AssetCache(), view.Cookies);
        var wanted = page.FindAll(view.Body, _load.Parts, _load.Now);
        if (wanted.Count > JobLimits.ParallelMax) faults = faults with { Whole = RequestErrors.TooManyAssets };
        if (wanted is []) NoteSkipped(page);
        if (wanted is [] || faults.Whole is not null) return null;

        var (batch, row) = (new ParallelBatch(_load, this) { Page = page }, _meter.AssetsOf(Step));
        foreach (var asset in wanted) batch.Add(new AssetRequest(batch, page, asset, row));
        return batch;
    }

    private void NoteSkipped(PageAssets page)
    {
        if (page.SkippedHost is { } host)
            _meter.TellIfRoom($"a page had assets of {ClippedText.Of(host, 60)}, which 'assets' does not list, "
                + "so they were not loaded");
    }

    private void Load(ParallelBatch assets, Instant at)
    {
        _batch = assets;
        StartMore(at);
    }

    // Whatever sends waits for a tick: the host first reads all that has come.
    private void StartMore(Instant at)
    {
        if (!_startsMore) _load.Sleep(this, at);
        _startsMore = true;
    }

    private void GoOnInParallel(ParallelBatch batch)
    {
        _startsMore = false;
        if (MayGoOn(_load.Now)) batch.StartWaiting();
        else batch.DropWaiting();
        if (batch.IsOver) EndParallel(batch);
    }

    private void EndParallel(ParallelBatch batch)
    {
        if (batch.IsCut)
        {
            CutParallel(batch, batch.HadMore);
            Plan.Free(this);
            return;
        }

        var at = batch.EndedAt;
        Count(batch);
        if (batch.Page is { } page)
        {
            NoteSkipped(page);
            _timer.Groups?.EndStep(hasFailed: false, at, lacksAssets: batch.HasFailed);
        }
        else if (_iteration.Join(batch.Branches, batch.HasFailed) is { } fault)
        {
            CountUnsent(fault, at);
        }

        Think(at, batch.HasUnsent ? UnsentPause : default);
    }

    /// <param name="hadMore">Whether some of its requests were never sent.</param>
    private void CutParallel(ParallelBatch batch, bool hadMore)
    {
        Count(batch);
        if (batch is { Page: null, HasFailed: true })
        {
            _iteration.Fail();
            _timer.Groups?.EndStep(hasFailed: true, _load.Now);
        }

        _timer.Cut(isInStep: true, hadMore);
    }

    private void Count(ParallelBatch batch)
    {
        (_batch, _startsMore) = (null, false);
        _timer.Groups?.Add(batch.Length, batch.Bytes);
        for (var request = batch.Last; request is not null; request = request.Before)
        {
            var step = _load.Load.Program.Steps[request.Step].Step;
            _timer.RecordParallel(step.PageName ?? step.Name, request);
        }
    }
}
