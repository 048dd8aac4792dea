using System.Threading.Channels;
using Hyperscale.Det.Shell.Io.Ports;

namespace Hyperscale.Det.Shell.Node.Hosting;

/// <summary>A mailbox on <see cref="Channel{T}"/>.</summary>
/// <param name="bound">Number of posted items that may wait at once; at least 1.</param>
public sealed class ChannelMailbox<T>(int bound) : IMailbox<T>, IDisposable
{
    private const int LargeMax = 32;

    private readonly Channel<Entry> _channel = Channel.CreateUnbounded<Entry>(
        new UnboundedChannelOptions { SingleReader = true });

    private readonly SemaphoreSlim _room = new(bound, bound);
    private readonly SemaphoreSlim _largeRoom = new(LargeMax, LargeMax);
    private readonly CancellationTokenSource _closed = new();

    /// <inheritdoc/>
    public ValueTask<bool> PostAsync(T item, CancellationToken cancellation) =>
        PostAsync(item, _room, cancellation);

    /// <inheritdoc/>
    public ValueTask<bool> PostLargeAsync(T item, CancellationToken cancellation) =>
        PostAsync(item, _largeRoom, cancellation);

    /// <inheritdoc/>
    public bool Signal(T item) => _channel.Writer.TryWrite(new Entry(item, Room: null));

    /// <inheritdoc/>
    public ValueTask<bool> WaitAsync() => _channel.Reader.WaitToReadAsync();

    /// <inheritdoc/>
    public void Drain(List<T> batch, int max)
    {
        var (freed, largeFreed) = (0, 0);
        for (var taken = 0; taken < max && _channel.Reader.TryRead(out var entry); taken++)
        {
            batch.Add(entry.Item);
            if (entry.Room == _room) freed++;
            else if (entry.Room == _largeRoom) largeFreed++;
        }

        if (freed > 0) _room.Release(freed);
        if (largeFreed > 0) _largeRoom.Release(largeFreed);
    }

    /// <inheritdoc/>
    public void Close()
    {
        if (_channel.Writer.TryComplete()) _closed.Cancel();
    }

    public void Dispose()
    {
        Close();
        _closed.Dispose();
        _room.Dispose();
        _largeRoom.Dispose();
    }

    private async ValueTask<bool> PostAsync(T item, SemaphoreSlim room, CancellationToken cancellation)
    {
        try
        {
            if (!room.Wait(0, CancellationToken.None) && !await WaitForRoom(room, cancellation)) return false;
            if (_channel.Writer.TryWrite(new Entry(item, room))) return true;
            room.Release();
            return false;
        }
        catch (ObjectDisposedException)
        {
            // Whoever reads has ended since the caller looked: it is closed, no more and no less.
            return false;
        }
    }

    private async ValueTask<bool> WaitForRoom(SemaphoreSlim room, CancellationToken cancellation)
    {
        try
        {
            using var either = CancellationTokenSource.CreateLinkedTokenSource(cancellation, _closed.Token);
            await room.WaitAsync(either.Token);
            return true;
        }
        catch (OperationCanceledException) when (!cancellation.IsCancellationRequested)
        {
            return false;
        }
    }

    private readonly record struct Entry(T Item, SemaphoreSlim? Room);
}
