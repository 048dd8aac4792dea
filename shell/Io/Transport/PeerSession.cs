using System.Net.Sockets;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Protocol.Codec;

namespace Hyperscale.Det.Shell.Io.Transport;

/// <summary>A connection whose two ends know each other: messages in, and out where it has a queue.</summary>
internal sealed class PeerSession(
    PeerConnection connection, FrameReader frames, Hello peer, TransportContext context)
{
    private const int LargeBytes = 16 * 1024;

    // So much is given to the system at a time that a slow peer still shows progress.
    private const int ChunkBytes = 256 * 1024;

    private int _received;
    private bool _isDeaf;
    private long _heardAt = context.Time.GetTimestamp();

    /// <summary>Whether anything was given to the connection that the peer may not have received.</summary>
    public bool HasSent { get; private set; }

    /// <summary>Since the peer's last message, or its hello.</summary>
    public TimeSpan SilentFor => context.Time.GetElapsedTime(Volatile.Read(ref _heardAt));

    /// <summary>Exchanges messages until the connection ends; never throws.</summary>
    /// <param name="sending">What to send; messages only come in until it is known, or if it is null. Once
    /// the queue is closed and empty, the session ends as soon as the peer has read all.</param>
    /// <returns>Why it ended.</returns>
    public async Task<string> RunAsync(Task<SendQueue?> sending, CancellationToken cancellation)
    {
        using var ending = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        var reading = ReadAsync(ending.Token);
        if (await Task.WhenAny(sending, reading) == reading || await sending is not { } queue)
            return await reading;
        var writing = WriteAsync(queue, ending.Token);
        var first = await Task.WhenAny(reading, writing);
        // A flushed session goes on reading until the peer closes, so that nothing cuts what is under way.
        if (first == reading || await writing != "") await ending.CancelAsync();
        var (read, written) = (await reading, await writing);
        return first == reading || written == "" ? read : written;
    }

    /// <summary>Cuts the connection.</summary>
    public void End() => connection.Socket.Dispose();

    private async Task<string> ReadAsync(CancellationToken cancellation)
    {
        try
        {
            while (await frames.NextAsync(Frame.PayloadBytesMax, cancellation) is { } payload)
            {
                Volatile.Write(ref _heardAt, context.Time.GetTimestamp());
                if (_isDeaf) continue;
                if (!MessageCodec.TryDecode(payload.Span, out var message, out var fault))
                    return $"the peer sent a message that cannot be read: {fault}";
                var input = new NodeInput.Received(peer.Node, message);
                var posting = payload.Length >= LargeBytes
                    ? context.Mailbox.PostLargeAsync(input, cancellation)
                    : context.Mailbox.PostAsync(input, cancellation);
                _isDeaf = !await posting;
                Count();
            }

            return frames.End;
        }
        catch (Exception e) when (IsEnd(e))
        {
            return ReasonOf(e);
        }
    }

    /// <summary>Empty once everything is sent and the queue closed, else why it could not be.</summary>
    private async Task<string> WriteAsync(SendQueue queue, CancellationToken cancellation)
    {
        using var stall = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        try
        {
            while (await queue.WaitAsync(cancellation))
            {
                await SendAsync(queue, stall);
                context.TellDrops(peer.Node, queue);
            }

            await connection.EndSendingAsync();
            return "";
        }
        catch (OperationCanceledException) when (!cancellation.IsCancellationRequested)
        {
            return $"the peer read nothing for {context.Options.StallMax.TotalSeconds:0.#} s";
        }
        catch (Exception e) when (IsEnd(e))
        {
            return ReasonOf(e);
        }
    }

    private async Task SendAsync(SendQueue queue, CancellationTokenSource stall)
    {
        var batch = queue.Take();
        try
        {
            HasSent = true;
            for (var rest = batch.Bytes; rest.Length > 0;)
            {
                var chunk = rest[..Math.Min(rest.Length, ChunkBytes)];
                var sending = connection.SendAsync(chunk, stall.Token);
                rest = rest[(sending.IsCompleted ? await sending : await WithinAsync(sending, stall))..];
            }

            context.Metrics.Sent(batch.Messages, batch.Length);
        }
        finally
        {
            queue.Return(batch);
        }
    }

    private async ValueTask<int> WithinAsync(ValueTask<int> sending, CancellationTokenSource stall)
    {
        stall.CancelAfter(context.Options.StallMax);
        var sent = await sending;
        stall.CancelAfter(Timeout.InfiniteTimeSpan);
        return sent;
    }

    // One measurement for all that arrived together.
    private void Count()
    {
        _received++;
        if (!frames.IsEmpty) return;
        context.Metrics.Received(_received);
        _received = 0;
    }

    private static bool IsEnd(Exception e) =>
        e is SocketException or OperationCanceledException or ObjectDisposedException;

    private static string ReasonOf(Exception e) => e switch
    {
        SocketException socket => SocketFaults.Describe(socket.SocketErrorCode),
        _ => "closed by this node",
    };
}
