using System.Buffers.Binary;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Hyperscale.Det.Shell.Platform;

namespace Hyperscale.Det.Shell.Load.WorkloadPipe;

/// <summary>A workload process's two pipes to its worker: orders come in, and reports leave.</summary>
/// <remarks>First come the lease's end and an order in length-prefixed JSON. Each later order is one byte; a
/// renewed lease has its end behind it. That the pipe ends means that the worker is gone, however it
/// died.</remarks>
internal sealed class WorkloadControl : IDisposable
{
    public const byte Terminate = (byte)'T';
    public const byte Kill = (byte)'K';
    public const byte HoldRamp = (byte)'H';
    public const byte ResumeRamp = (byte)'R';

    private const byte RenewLease = (byte)'L';
    private const int PrefixBytes = sizeof(long) + sizeof(int);
    private const int OrderBytesMax = 64 * 1024 * 1024;

    private readonly Stream _orders;
    private readonly Stream _reports;

    public WorkloadControl() => (_orders, _reports) = Os.Process.OpenWorkerPipes();

    /// <summary>Until when this process may make load.</summary>
    public WorkloadLease Lease { get; } = new(WorkloadLease.Endless);

    /// <summary>The first order as bytes, for the worker's end of the pipe; nothing limits it until
    /// <see cref="SetLease"/>.</summary>
    public static byte[] Encode<T>(T order, JsonTypeInfo<T> type)
    {
        var json = JsonSerializer.SerializeToUtf8Bytes(order, type);
        var bytes = new byte[PrefixBytes + json.Length];
        SetLease(bytes, WorkloadLease.Endless);
        BinaryPrimitives.WriteInt32LittleEndian(bytes.AsSpan(sizeof(long)), json.Length);
        json.CopyTo(bytes, PrefixBytes);
        return bytes;
    }

    /// <summary>Puts the lease's end into the first order.</summary>
    public static void SetLease(byte[] order, long end) =>
        BinaryPrimitives.WriteInt64LittleEndian(order, end);

    /// <summary>A later order that renews the lease.</summary>
    public static byte[] LeaseUntil(long end)
    {
        var order = new byte[1 + sizeof(long)];
        order[0] = RenewLease;
        BinaryPrimitives.WriteInt64LittleEndian(order.AsSpan(1), end);
        return order;
    }

    public T ReadOrder<T>(JsonTypeInfo<T> type)
    {
        ReadLease();
        Span<byte> prefix = stackalloc byte[sizeof(int)];
        _orders.ReadExactly(prefix);
        var length = BinaryPrimitives.ReadInt32LittleEndian(prefix);
        if (length is <= 0 or > OrderBytesMax)
            throw new InvalidDataException($"an order of {length} bytes; 1 to {OrderBytesMax} are allowed");
        var json = new byte[length];
        _orders.ReadExactly(json);
        return JsonSerializer.Deserialize(json, type)
            ?? throw new InvalidDataException("an order of nothing");
    }

    /// <summary>Calls back for each later order and for <see cref="Kill"/> once the worker is gone, on a
    /// thread of its own, so that no busy thread pool delays it.</summary>
    public void Listen(Action<byte> onOrder)
    {
        var thread = new Thread(() => Follow(onOrder)) { IsBackground = true, Name = "workload orders" };
        thread.Start();
    }

    // The orders are read until the process ends.
    public void Dispose() => _reports.Dispose();

    /// <summary>Tells the worker; does nothing when it is gone, as nobody is left to tell.</summary>
    public void Report(WorkloadReport report)
    {
        try
        {
            _reports.Write(report.ToLine());
        }
        // The orders have ended too, and that is what ends this process.
        catch (IOException)
        {
        }
    }

    private void Follow(Action<byte> onOrder)
    {
        try
        {
            int order;
            while ((order = _orders.ReadByte()) >= 0)
            {
                if (order == RenewLease) ReadLease();
                else onOrder((byte)order);
            }
        }
        // The worker died while it wrote.
        catch (EndOfStreamException)
        {
        }

        onOrder(Kill);
    }

    private void ReadLease()
    {
        Span<byte> end = stackalloc byte[sizeof(long)];
        _orders.ReadExactly(end);
        Lease.Renew(BinaryPrimitives.ReadInt64LittleEndian(end));
    }
}
