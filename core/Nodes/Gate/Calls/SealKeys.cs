using System.Text;
using Hyperscale.Det.Foundations.Files;
using Hyperscale.Det.Jobs.Seals;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes.Ledgers.Gate;

namespace Hyperscale.Det.Nodes.Gate.Calls;

/// <summary>The keys to the secrets of open jobs, in a gate's memory. It reads them from their files.
/// </summary>
[Fingerprinted]
internal sealed partial class SealKeys(GateConfig config, NodeFiles files)
{
    private readonly SortedMap<FileId, SealKey> _keys = [];
    private readonly SortedMap<FileId, Reading> _reading = [];

    [NotInFingerprint("a secret that is constant")]
    private byte[] _entropy = [];

    public void Start(NodeInput.Started started) => _entropy =
        [.. started.Entropy.Span, .. Encoding.UTF8.GetBytes($"{started.Seed} {started.Boot}")];

    /// <summary>The key for a new job. It is the same each time that the request is tried.</summary>
    public SealKey Draw(Asked asked)
    {
        var label = $"{asked.Caller.From} {asked.Caller.Id} {asked.Until.Nanoseconds}";
        return SealKey.Derive(_entropy, Encoding.UTF8.GetBytes(label));
    }

    /// <summary>False while the job's key is on its way; ask again later.</summary>
    /// <param name="key">Null if the job has none, or if no gate has it.</param>
    public bool TryGet(LedgerJob job, Turn turn, out SealKey? key)
    {
        key = null;
        if (job.Stored.KeyFile is not { } file || _keys.TryGetValue(file, out key)) return true;

        var known = _reading.GetValueOrDefault(file);
        if (known is null || turn.Now >= known.AskedAt + config.ResendInterval)
        {
            _reading[file] = new Reading(turn.Now, known?.IsLost == true, IsDamaged: false);
            if (known?.IsDamaged == true) files.Step(new FileInput.Doubted(file), turn);
            files.Read(file, turn);
        }

        return _reading.GetValueOrDefault(file)?.IsLost == true;
    }

    /// <summary>The file of a new key is being written.</summary>
    public void Add(FileId file, SealKey key) => _keys[file] = key;

    public void OnRead(FileMessage told)
    {
        if (!_reading.Remove(told.File, out var reading)) return;

        if (told.Word == FileWord.Missing) _reading[told.File] = reading with { IsLost = true };
        else if (SealKey.FromContent(told.File, told.Piece) is { } key) _keys[told.File] = key;
        else _reading[told.File] = reading with { IsDamaged = true };
    }

    /// <summary>Forgets all other keys.</summary>
    public void KeepOnly(SortedKeys<FileId> needed)
    {
        foreach (var file in _keys.Keys.Concat(_reading.Keys).Where(file => !needed.Contains(file)).ToList())
        {
            _keys.Remove(file);
            _reading.Remove(file);
        }
    }

    /// <param name="IsLost">Whether no gate had the file when it was last asked for.</param>
    /// <param name="IsDamaged">Whether the disk has given other bytes.</param>
    private sealed record Reading(Instant AskedAt, bool IsLost, bool IsDamaged);
}
