using Hyperscale.Det.Foundations.Files;
using Hyperscale.Det.Sim.Cluster.Values;

namespace Hyperscale.Det.Sim.Search.Records;

/// <summary>A field or element of a watched value, with everything that it has ever been.</summary>
/// <remarks>The state of a node is a tree of cells, and so is each kind of message that it sends. Only
/// changes are kept, which makes pages small.</remarks>
internal sealed class Cell(string name)
{
    private readonly Dictionary<object, Cell> _byKey = [];
    private object? _shown;

    public string Name { get; } = name;

    /// <summary>Every child that it ever had, oldest first.</summary>
    public List<Cell> Children { get; } = [];

    /// <summary>The children that it has now.</summary>
    public List<Cell> Present { get; } = [];

    /// <summary>The value is a text, a whole number, a <see cref="Moment"/>, or null while the cell is
    /// absent.</summary>
    public List<(int Version, object? Value)> Changes { get; } = [];

    public bool IsPresent => _shown is not null;

    /// <summary>The last version in which it was seen.</summary>
    public int SeenIn { get; set; } = -1;

    /// <summary>Stands for the value that it was last read from; null if that may have changed.</summary>
    public object? Source { get; set; }

    public TypeLayout? Layout { get; set; }

    /// <summary>The children for the fields of <see cref="Layout"/>.</summary>
    public Cell[] Fields { get; set; } = [];

    public Cell Child(object key)
    {
        if (_byKey.TryGetValue(key, out var child)) return child;
        Children.Add(child = new Cell(key is FileId file ? $"file {file.Sha256[..8]}" : $"{key}"));
        return _byKey[key] = child;
    }

    public void Show(object? value, int version)
    {
        if (Equals(value, _shown)) return;
        _shown = value;
        Changes.Add((version, value));
    }

    /// <summary>Removes the children that this version does not have.</summary>
    public void DropUnseen(int version)
    {
        for (var i = Present.Count - 1; i >= 0; i--)
        {
            var child = Present[i];
            if (child.SeenIn == version) continue;
            Present.RemoveAt(i);
            child.Source = null;
            child.Show(null, version);
            child.DropUnseen(version);
        }
    }
}

/// <summary>A time on a node's clock, and the time of the step that wrote it; in microseconds.</summary>
internal sealed record Moment(long At, long Written);
