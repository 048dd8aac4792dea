using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Nodes.Gate.Datacenters;

/// <summary>Accepts only reports that are newer than the last one, even after the source restarted.</summary>
/// <remarks>After a restart of the source, reports of its earlier life are old.</remarks>
[Fingerprinted]
internal sealed partial class ReportOrder
{
    private const int EarlierMax = 8;

    private readonly Queue<BootId> _earlier = new();
    private BootId? _boot;
    private long _revision;
    private long _view;

    /// <param name="view">In which the source leads. A source that led before counts again in a later
    /// view.</param>
    public bool Accept(BootId boot, long revision, long? view = null)
    {
        if (view > _view)
        {
            _earlier.Clear();
            _view = view.Value;
        }

        if (view < _view) return false;
        if (_boot == boot && revision <= _revision) return false;
        if (_boot != boot && _earlier.Contains(boot)) return false;
        if (_boot is { } last && last != boot)
        {
            _earlier.Enqueue(last);
            if (_earlier.Count > EarlierMax) _earlier.Dequeue();
        }

        _boot = boot;
        _revision = revision;
        return true;
    }
}
