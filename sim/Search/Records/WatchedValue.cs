using System.Collections;
using System.Reflection;
using System.Runtime.CompilerServices;
using Hyperscale.Det.Foundations.Replication;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Nodes.Ledgers.Gate;
using Hyperscale.Det.Nodes.Ledgers.Manager;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Sim.Cluster.Values;

namespace Hyperscale.Det.Sim.Search.Records;

/// <summary>Reads one version of a value after another into a tree of cells.</summary>
/// <remarks>It reads fields, because properties may fill caches, and watching must not change a
/// run.</remarks>
/// <param name="role">Says which ledger the commands in the value belong to.</param>
/// <param name="onTime">Called for each time that is new in its cell.</param>
internal sealed class WatchedValue(NodeRole role, Action<Instant>? onTime = null)
{
    private static readonly Assembly Simulator = typeof(WatchedValue).Assembly;

    private readonly HashSet<object> _owned = new(ReferenceEqualityComparer.Instance);
    private readonly List<(Cell Cell, object Value)> _waiting = [];
    private readonly Stack<object> _claims = new();
    private int _version = -1;
    private Instant _now;

    public Cell Root { get; } = new("");

    /// <param name="now">The time on the node's own clock.</param>
    public void Add(object value, Instant now)
    {
        (_now, _version) = (now, _version + 1);
        Claim(value);
        Read(Root, value);
        KeepClaims(0);
    }

    private void Read(Cell cell, object value)
    {
        var type = value.GetType();
        if (cell.Layout is not { } layout || layout.Type != type)
        {
            cell.Layout = layout = TypeLayout.Of(type);
            cell.Fields = CellsOf(cell, layout);
        }

        var source = layout.IsFixed ? value : SummaryOf(value);
        if (source is ValueType ? source.Equals(cell.Source) : source is not null && source == cell.Source)
            return;
        cell.Source = source;
        if (layout.IsLeaf) ReadLeaf(cell, value);
        else if (layout.Elements is { } elements) ReadElements(cell, elements(value));
        else ReadFields(cell, layout, value);
        cell.DropUnseen(_version);
    }

    /// <summary>Something that is equal as long as a changing value is; null if it must be read.</summary>
    private static object? SummaryOf(object value)
    {
        if (value is ICollection { Count: 0 }) return value;
        // These are most of a node, and few steps change them.
        var fingerprint = new Fingerprint();
        if (value is VsrReplica replica) replica.AddTo(ref fingerprint);
        else if (value is JobLedger jobs) jobs.AddTo(ref fingerprint);
        else if (value is DispatchLedger slots) slots.AddTo(ref fingerprint);
        else return null;
        return fingerprint.Value;
    }

    private static Cell[] CellsOf(Cell cell, TypeLayout layout) =>
        [.. layout.Fields.Select(field => cell.Child(TypeLayout.NameOf(field)))];

    private void ReadLeaf(Cell cell, object value)
    {
        if (value is Instant { Nanoseconds: > 0 } time && time.Nanoseconds / 1000 < ValueText.ExactMax)
        {
            onTime?.Invoke(time);
            cell.Show(new Moment(time.Nanoseconds / 1000, _now.Nanoseconds / 1000), _version);
        }
        else if (value is ReadOnlyMemory<byte> bytes && cell.Name == "Command"
            && Decode(bytes) is { } command)
        {
            var layout = TypeLayout.Of(command.GetType());
            cell.Fields = CellsOf(cell, layout);
            ReadFields(cell, layout, command);
        }
        else
        {
            cell.Show(
                value is Instant { Nanoseconds: long.MinValue } ? "never" : ValueText.Of(value), _version);
        }
    }

    private object? Decode(ReadOnlyMemory<byte> command) => role == NodeRole.Gate
        ? JobCommandCodec.Decode(command.Span, out _)
        : DispatchCommandCodec.Decode(command.Span, out _);

    private void ReadFields(Cell cell, TypeLayout layout, object value)
    {
        cell.Show(layout.Name, _version);
        // Parts of a node know their siblings. The parent claims all of them first, so each is shown once.
        var first = _waiting.Count;
        for (var i = 0; i < layout.Fields.Length; i++)
        {
            if (layout.Fields[i].GetValue(value) is not { } part || IsViewOfWorld(layout, part)) continue;
            if (!layout.MayBeShared[i] || Claim(part) || TypeLayout.Of(part.GetType()).IsLeaf)
                _waiting.Add((cell.Fields[i], part));
        }

        for (var i = first; i < _waiting.Count; i++) ReadChild(cell, _waiting[i].Cell, _waiting[i].Value);
        _waiting.RemoveRange(first, _waiting.Count - first);
    }

    /// <summary>A small world gives a machine a view of itself. That is no state of the machine, and it leads
    /// back to the machine.</summary>
    private static bool IsViewOfWorld(TypeLayout owner, object part) =>
        part.GetType().Assembly == Simulator && owner.Type.Assembly == typeof(INode).Assembly;

    private void ReadElements(Cell cell, IEnumerable elements)
    {
        var index = 0;
        foreach (var element in elements)
        {
            // An element with a key keeps its cell when others come and go.
            var (key, value) = element switch
            {
                DictionaryEntry entry => (entry.Key, entry.Value ?? "null"),
                ITuple and [Instant at, { } due] when cell.Child(due).SeenIn != _version => (due, at),
                ITuple and [long id, Instant at] when cell.Child(id).SeenIn != _version => (id, at),
                VsrEntry entry => ($"op {entry.Op}", entry),
                _ => ((object)index, element),
            };
            // An element may be in several collections. Each shows all of it.
            var claims = _claims.Count;
            if (value is not null) ReadChild(cell, cell.Child(key), value);
            KeepClaims(claims);
            index++;
        }

        cell.Show("[]", _version);
    }

    private bool Claim(object part)
    {
        if (!_owned.Add(part)) return false;
        _claims.Push(part);
        return true;
    }

    private void KeepClaims(int count)
    {
        while (_claims.Count > count) _owned.Remove(_claims.Pop());
    }

    private void ReadChild(Cell parent, Cell child, object value)
    {
        if (!child.IsPresent) parent.Present.Add(child);
        child.SeenIn = _version;
        Read(child, value);
    }
}
