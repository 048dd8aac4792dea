using Hyperscale.Det.Jobs;
using Hyperscale.Det.Jobs.Seals;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Wire;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Nodes.Journals;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Shell.Io.Telemetry;

namespace Hyperscale.Det.Shell.Io.Journals;

/// <summary>Appends entries to a journal. If it cannot, it warns once and stops; the node goes on.</summary>
/// <remarks>Each entry goes to the kernel at once, so it survives a killed process. Nothing is synced. A
/// replay needs every input since the start, so the journal cannot drop old entries or resume.</remarks>
internal sealed class JournalWriter(Stream file, long bytesMax, NodeId node, ILogger logger) : IDisposable
{
    private const int FilledBytes = JournalFrames.HeaderBytes + 1;

    private readonly FieldWriter _fields = new();
    private readonly byte[] _buffer = new byte[16 * 1024];

    public bool IsStopped { get; private set; }

    public string? FilePath { get; } = (file as FileStream)?.Name;

    /// <summary>On the node's clock.</summary>
    public Instant EndsAt { get; set; } = Instant.Never;

    /// <summary>Null, with a warning, if the disk is full.</summary>
    /// <exception cref="Shell.Io.Config.ConfigException">The file cannot be used.</exception>
    public static JournalWriter? Open(string path, long bytesMax, NodeId node, ILogger logger)
    {
        if (JournalFile.Open(path, bytesMax) is not { } file)
        {
            ShellLog.JournalStopped(logger, node, "its disk is full");
            return null;
        }

        ShellLog.JournalOpened(logger, node, path);
        return new JournalWriter(file, bytesMax, node, logger);
    }

    public void Write(JournalEntry entry)
    {
        if (IsStopped) return;
        try
        {
            if (file.Position == 0) file.Write(JournalFrames.Magic);
            var payload = Encode(entry);
            var fits = file.Position + JournalFrames.HeaderBytes + payload.Length + FilledBytes <= bytesMax;
            // Without the value of a secret, the replay would differ from here on.
            var hasSecret = payload.IndexOf(JobSecrets.Mark) >= 0 || DrawsKey(entry);
            var end = hasSecret ? "the node has a job with a secret"
                : entry is JournalEntry.Given given && given.Now > EndsAt ? "its time is over"
                : fits ? null
                : EndsAt == Instant.Never ? "it reached the size of --journal-max" : "it is full";
            WriteFrame(end is null ? payload : Encode(new JournalEntry.Filled()));
            if (end is not null) Stop(end);
        }
        // The last two: the file is too large for its file system, or the entry for an array.
        catch (Exception e) when (e is IOException or UnauthorizedAccessException
            or ArgumentOutOfRangeException or OverflowException)
        {
            Stop(e.Message);
        }
    }

    public void Dispose() => file.Dispose();

    private static bool DrawsKey(JournalEntry entry)
    {
        var request = (entry as JournalEntry.Given)?.Input switch
        {
            NodeInput.ClientRequested asked => asked.Request,
            NodeInput.Received { Message: Message.ClientCall call } => call.Request,
            _ => null,
        };
        return request is ClientRequest.SubmitJob submit && JobSeals.NeedsKey(submit.Spec);
    }

    private ReadOnlySpan<byte> Encode(JournalEntry entry)
    {
        _fields.Clear();
        JournalCodec.Encode(entry, _fields);
        return _fields.Written;
    }

    private void WriteFrame(ReadOnlySpan<byte> payload)
    {
        // Small entries need one system call, and large ones no copy.
        var first = Math.Min(payload.Length, _buffer.Length - JournalFrames.HeaderBytes);
        JournalFrames.WriteHeader(payload, _buffer);
        payload[..first].CopyTo(_buffer.AsSpan(JournalFrames.HeaderBytes));
        file.Write(_buffer.AsSpan(0, JournalFrames.HeaderBytes + first));
        if (first < payload.Length) file.Write(payload[first..]);
    }

    private void Stop(string reason)
    {
        IsStopped = true;
        _fields.Clear();
        // Closed, so that deleting the file frees its space.
        file.Dispose();
        ShellLog.JournalStopped(logger, node, reason);
    }
}
