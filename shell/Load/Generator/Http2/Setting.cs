using System.Buffers.Binary;
using Hyperscale.Det.Shell.Load.Generator.Http;

namespace Hyperscale.Det.Shell.Load.Generator.Http2;

/// <summary>An entry of a SETTINGS frame (RFC 9113, 6.5).</summary>
internal readonly record struct Setting(ushort Id, uint Value)
{
    public const int Bytes = 6;

    public const ushort HeaderTableSize = 1;
    public const ushort EnablePush = 2;
    public const ushort MaxConcurrentStreams = 3;
    public const ushort InitialWindowSize = 4;
    public const ushort MaxFrameSize = 5;
    public const ushort MaxHeaderListSize = 6;

    public static Setting Read(ReadOnlySpan<byte> bytes) =>
        new(BinaryPrimitives.ReadUInt16BigEndian(bytes), BinaryPrimitives.ReadUInt32BigEndian(bytes[2..]));

    public static void Write(ByteBuffer output, params ReadOnlySpan<Setting> settings)
    {
        Span<byte> payload = stackalloc byte[Bytes * settings.Length];
        for (var i = 0; i < settings.Length; i++)
        {
            BinaryPrimitives.WriteUInt16BigEndian(payload[(Bytes * i)..], settings[i].Id);
            BinaryPrimitives.WriteUInt32BigEndian(payload[((Bytes * i) + 2)..], settings[i].Value);
        }

        Frame.Write(output, FrameType.Settings, 0, 0, payload);
    }
}
