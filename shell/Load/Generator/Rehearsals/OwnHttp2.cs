using System.Globalization;
using System.Text;
using Hyperscale.Det.Shell.Load.Generator.Http;
using Hyperscale.Det.Shell.Load.Generator.Http2;
using Hyperscale.Det.Shell.Load.Generator.Http2.Hpack;

namespace Hyperscale.Det.Shell.Load.Generator.Rehearsals;

/// <summary>The warm-up's end of a connection of HTTP/2.</summary>
internal sealed class OwnHttp2 : IHeaderSink
{
    private const int WindowBytes = 1 << 30;
    private const int MoreHeaders = 40;

    private readonly HpackDecoder _decoder = new();
    private readonly HpackEncoder _encoder = new();
    private readonly ByteBuffer _block = new();
    private readonly ByteBuffer _frames = new();
    private (string Path, bool IsHead) _request = ("", false);

    /// <param name="stream">The preface has been read up to its first empty line.</param>
    public static void Serve(Stream stream) => new OwnHttp2().Respond(stream);

    public void Take(ReadOnlySpan<byte> name, ReadOnlySpan<byte> value)
    {
        if (name.SequenceEqual(":path"u8)) _request.Path = Encoding.ASCII.GetString(value);
        if (name.SequenceEqual(":method"u8)) _request.IsHead = value.SequenceEqual("HEAD"u8);
    }

    private void Respond(Stream stream)
    {
        OwnHttp1.Skip(stream, "SM\r\n\r\n".Length);
        Setting.Write(
            _frames, new(Setting.MaxConcurrentStreams, 100), new(Setting.InitialWindowSize, WindowBytes));
        Frame.WriteNumbers(_frames, FrameType.WindowUpdate, 0, WindowBytes);
        Frame.Write(_frames, FrameType.Settings, Frame.Acknowledges, 0, []);
        var (head, asked) = (new byte[Frame.HeadBytes], new ByteBuffer());
        while (true)
        {
            if (_frames.Length > 0) stream.Write(_frames.Written.Span);
            _frames.Clear();
            if (stream.ReadAtLeast(head, head.Length, throwOnEndOfStream: false) < head.Length) return;
            var frame = Frame.Read(head);
            var payload = new byte[frame.Length];
            if (payload.Length > 0) stream.ReadExactly(payload);
            if (frame.Type is FrameType.Headers or FrameType.Continuation) asked.Add(payload);
            if (frame.Type is FrameType.Headers or FrameType.Continuation && frame.Has(Frame.EndsHeaders))
            {
                if (!_decoder.TryDecode(asked.Written.Span, this)) return;
                asked.Clear();
            }

            // The warm-up has one user, so the last request is the one that ends.
            if (frame.Type is FrameType.Headers or FrameType.Data && frame.Has(Frame.EndsStream))
                Write(OwnResponse.For(_request.Path), frame.Stream);
        }
    }

    private void Write(OwnResponse response, int stream)
    {
        _block.Clear();
        _encoder.Begin(_block);
        Add(":status", response.Status.ToString(CultureInfo.InvariantCulture));
        // "server: a" in the Huffman code, outside the table.
        _block.Add([0x0F, 0x27, 0x81, 0x1F]);
        for (var i = 0; i < response.Headers.Length; i += 2)
            if (response.Headers[i] != "connection") Add(response.Headers[i], response.Headers[i + 1]);
        // The client's table of headers has to grow.
        for (var i = 0; i < MoreHeaders; i++) Add("b", i.ToString(CultureInfo.InvariantCulture));
        if (!response.IsChunked) Add("content-length", $"{response.Body.Length}");
        Frame.Write(_frames, FrameType.Headers, Frame.EndsHeaders, stream, _block.Written.Span);
        Frame.Write(_frames, FrameType.Data, Frame.EndsStream, stream, _request.IsHead ? [] : response.Body);
    }

    private void Add(string name, string value) =>
        _encoder.Add(_block, Encoding.ASCII.GetBytes(name), Encoding.ASCII.GetBytes(value), mayRepeat: true);
}
