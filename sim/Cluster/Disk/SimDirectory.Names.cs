using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Sim.Cluster.Disk;

/// <summary>Names and folders. A change is atomic, and durable once each folder that it touches is synced.
/// </summary>
public sealed partial class SimDirectory
{
    /// <summary>Adds a file that is durable already.</summary>
    public void Put(string name, ReadOnlySpan<byte> bytes)
    {
        var file = new SimFile(bytes.ToArray());
        file.Sync();
        _names[name] = file;
        _safeNames[name] = file;
    }

    public byte[] ContentOf(string name) => _names[name].Bytes;

    private static void Apply(SortedMap<string, SimFile> names, (string Name, SimFile? File)[] change)
    {
        foreach (var (name, file) in change)
        {
            if (file is null) names.Remove(name);
            else names[name] = file;
        }
    }

    private static string ParentOf(string name) => name[..Math.Max(0, name.LastIndexOf('/'))];

    private static bool IsIn(string name, string folder) =>
        name.StartsWith($"{folder}/", StringComparison.Ordinal);

    private List<string> ListTree(string root) =>
        [.. _names.Keys.Where(name => name == root || IsIn(name, root))];

    private void MakeFolder(string name)
    {
        Invariant.Holds(!_names.ContainsKey(name));
        _folders.Add(name);
        Rename((name, new SimFile([])));
    }

    private void DeleteFolder(string name)
    {
        Invariant.Holds(_names.ContainsKey(name));
        // What was not synced inside the folder goes with it.
        foreach (var change in _unsyncedNames)
            if (change.Folders.RemoveAll(folder => folder == name || IsIn(folder, name)) > 0)
                change.Folders.Add(ParentOf(name));
        Change([ParentOf(name)], [.. ListTree(name).Select(gone => (gone, (SimFile?)null))]);
    }

    private void Move(string from, string to)
    {
        var moved = ListTree(from);
        Invariant.Holds(moved.Count > 0);
        Invariant.Holds(ParentOf(to) == "" || _names.ContainsKey(ParentOf(to)));
        // A folder with files cannot be replaced.
        Invariant.Holds(!_names.Keys.Any(name => IsIn(name, to)));
        if (_folders.Contains(from)) _folders.Add(to);
        var names = new List<(string Name, SimFile? File)>();
        foreach (var name in moved)
        {
            names.Add((name, null));
            names.Add((to + name[from.Length..], _names[name]));
        }

        Change([ParentOf(from), ParentOf(to)], [.. names]);
    }

    private void SyncNames(string folder)
    {
        foreach (var change in _unsyncedNames)
        {
            change.Folders.RemoveAll(open => open == folder);
            if (change.Folders.Count == 0) Apply(_safeNames, change.Names);
        }

        _unsyncedNames.RemoveAll(change => change.Folders.Count == 0);
    }

    private void Rename((string Name, SimFile? File) entry) => Change([ParentOf(entry.Name)], entry);

    private void Change(List<string> folders, params (string Name, SimFile? File)[] names)
    {
        Apply(_names, names);
        _unsyncedNames.Add(new NameChange(names, folders));
    }

    /// <param name="Folders">Those that are not synced since.</param>
    private sealed record NameChange((string Name, SimFile? File)[] Names, List<string> Folders);
}
