using System.Text;
using Hyperscale.Det.Shell.Load.Generator.Http;
using Hyperscale.Det.Shell.Load.Generator.Http2;
using Hyperscale.Det.Shell.Load.Generator.Http2.Hpack;

namespace Hyperscale.Det.Tests.Shell.Load.Generator.Http2;

/// <summary>Frames as a server sends them.</summary>
internal static class Frames
{
    public static byte[] Of(FrameType type, int flags, int stream, params byte[] payload) =>
        Written(output => Frame.Write(output, type, flags, stream, payload));

    public static byte[] Numbers(FrameType type, int stream, params int[] numbers) =>
        Written(output => Frame.WriteNumbers(output, type, stream, numbers));

    public static byte[] Settings(params Setting[] settings) =>
        Written(output => Setting.Write(output, settings));

    /// <param name="headers">Like <c>:status: 200|a: b</c>.</param>
    public static byte[] Block(string headers) => Written(block =>
    {
        var encoder = new HpackEncoder();
        foreach (var pair in headers.Split('|').Select(header => header.Split(": ", 2)))
            encoder.Add(block, Encoding.Latin1.GetBytes(pair[0]), Encoding.Latin1.GetBytes(pair[1]), false);
    });

    public static byte[] Head(int stream, string headers = ":status: 200", bool isLast = false) =>
        Of(FrameType.Headers, Frame.EndsHeaders | (isLast ? Frame.EndsStream : 0), stream, Block(headers));

    public static byte[] Data(int stream, int length, bool isLast = false) =>
        Of(FrameType.Data, isLast ? Frame.EndsStream : 0, stream, new byte[length]);

    public static List<(Frame Head, byte[] Payload)> In(ReadOnlySpan<byte> bytes)
    {
        var frames = new List<(Frame, byte[])>();
        while (!bytes.IsEmpty)
        {
            var head = Frame.Read(bytes);
            frames.Add((head, bytes.Slice(Frame.HeadBytes, head.Length).ToArray()));
            bytes = bytes[(Frame.HeadBytes + head.Length)..];
        }

        return frames;
    }

    private static byte[] Written(Action<ByteBuffer> write)
    {
        var output = new ByteBuffer();
        write(output);
        return output.Written.ToArray();
    }
}
