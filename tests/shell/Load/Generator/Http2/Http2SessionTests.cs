using System.Text;
using Hyperscale.Det.Jobs.Scenarios;
using Hyperscale.Det.Jobs.Scenarios.Bodies;
using Hyperscale.Det.Jobs.Scenarios.Iterations;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Load.Meters;
using Hyperscale.Det.Shell.Load.Generator.Http;
using Hyperscale.Det.Shell.Load.Generator.Http2;
using Hyperscale.Det.Shell.Load.Generator.Http2.Hpack;
using static Hyperscale.Det.Tests.Shell.Load.Generator.Http2.Frames;

namespace Hyperscale.Det.Tests.Shell.Load.Generator.Http2;

public sealed class Http2SessionTests
{
    private Http2Session _session = Agreed();

    [Fact]
    public void The_second_stream_waits_for_the_settings_and_no_more_open_than_they_allow()
    {
        _session = new Http2Session(isTls: false);
        Open();
        Assert.False(_session.CanOpen);

        Receive(Settings(new Setting(Setting.MaxConcurrentStreams, 2)));
        Open();

        Assert.False(_session.CanOpen);
    }

    [Fact]
    public void A_response_is_read_in_any_pieces_with_padding_continuations_interim_responses_and_trailers()
    {
        var rng = new Rng(9113);
        for (var i = 0; i < 300; i++)
        {
            _session = Agreed();
            var stream = Open();
            var bytes = RichResponse(1).AsSpan();
            for (int length; !bytes.IsEmpty; bytes = bytes[length..])
                _session.Receive(bytes[..(length = (int)rng.Between(1, Math.Min(30, bytes.Length)))], 1);

            Assert.Equal("1: 200 3", Ended());
            Assert.Equal("a: b\n", Encoding.ASCII.GetString(stream.Request.Capture!.Headers));
            Assert.Equal([7, 8, 9], stream.Request.Capture.Body.ToArray());
        }
    }

    [Fact]
    public void A_GOAWAY_fails_only_the_streams_after_its_last_one()
    {
        Open();
        Open();

        Receive(Numbers(FrameType.GoAway, 0, 1, 0), Head(1, isLast: true));

        Assert.Equal("3: stream refused: GOAWAY, 1: 200 0", Ended());
        Assert.Equal((false, 1), (_session.CanOpen, _session.RequestsTaken));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void HTTP_1_1_REQUIRED_asks_for_another_try_only_in_place_of_a_response(bool isGoAway)
    {
        var (begun, unanswered) = (Open(), Open());
        var code = Http2Errors.Http1Required;

        Receive(Head(1));
        if (isGoAway) Receive(Numbers(FrameType.GoAway, 0, 0, code));
        else Receive(Numbers(FrameType.Reset, 1, code), Numbers(FrameType.Reset, 3, code));

        Assert.Equal((false, true, true), (begun.NeedsHttp1, unanswered.NeedsHttp1, _session.NeedsHttp1));
    }

    [Fact]
    public void A_stream_that_its_user_has_left_is_reset_only_if_the_server_keeps_it_open()
    {
        foreach (var id in (int[])[1, 3])
        {
            var reading = Open().Request.Capture!.Stream = new StreamReading(null!);
            // The response is no stream of events, so the user wants no more of it.
            reading.Expect(new StreamSpec(StreamFormat.Events, null, null, null));
            Receive(Head(id));
        }

        Assert.Equal(("1: 200 0, 3: 200 0", "Headers 1, Headers 3"), (Ended(), Sent()));
        Receive(Data(1, 0, isLast: true));
        _session.ResetLeft(1 + Http2Session.LeftNanosecondsMax);

        Assert.Equal("Reset 3", Sent());
    }

    [Fact]
    public void The_code_of_a_GOAWAY_names_what_the_close_cuts_off()
    {
        Open();

        Receive(Numbers(FrameType.GoAway, 0, 1, Http2Errors.Calm));
        _session.OnClosed("connection closed");

        Assert.Equal("1: connection closed: ENHANCE_YOUR_CALM", Ended());
    }

    [Theory]
    [InlineData(7, "stream refused")]
    [InlineData(2, "stream reset: INTERNAL_ERROR")]
    [InlineData(-1, "stream reset: unknown code")]
    public void A_reset_stream_is_an_error_and_is_not_sent_again(int code, string error)
    {
        Open();
        _ = Sent();

        Receive(Numbers(FrameType.Reset, 1, code));

        Assert.Equal(($"1: {error}", ""), (Ended(), Sent()));
    }

    [Theory]
    [InlineData("a: b")]
    [InlineData(":status: 20")]
    [InlineData(":status: 101")]
    [InlineData(":status: 200|:status: 200")]
    [InlineData(":status: 200|A: b")]
    [InlineData(":status: 200|a: b\nset-cookie: c")]
    [InlineData(":status: 200|content-length: 1")]
    [InlineData(":status: 200|content-length: 3")]
    [InlineData(":status: 200|content-length: 1|content-length: 2")]
    [InlineData(":status: 204")]
    [InlineData(":status: 100")]
    public void A_wrong_answer_fails_only_its_own_stream(string headers)
    {
        Open();
        Open();

        Receive(Head(1, headers), Data(1, 2, isLast: true), Head(3, isLast: true));

        Assert.Equal("1: invalid response, 3: 200 0", Ended());
    }

    [Theory]
    [InlineData("004001000000000001", "a frame that is too long")]
    [InlineData("000000000000000003", "data of a stream that was never opened")]
    [InlineData("00000100080000000101", "more padding than payload")]
    [InlineData("000000090400000001", "a continuation of nothing")]
    [InlineData("000000010000000001000000000000000001", "data within a header block")]
    [InlineData("00000405040000000100000002", "a push")]
    [InlineData("0000040800000000007fffffff", "a window that is too large")]
    [InlineData("000006040000000000000500000001", "frames of one byte")]
    [InlineData("00000101040000000180", "a wrong header block")]
    public void A_wrong_frame_ends_the_connection(string frames, string why)
    {
        Open();

        Receive(Convert.FromHexString(frames));

        Assert.True(_session.IsBroken, why);
        Assert.Equal(("1: invalid response", "Headers 1, GoAway 0"), (Ended(), Sent()));
    }

    [Fact]
    public void A_response_of_HTTP_1_is_named()
    {
        _session = new Http2Session(isTls: false);
        Open();

        Receive("HTTP/1.1 400 Bad Request\r\n"u8.ToArray());

        Assert.Equal("1: no HTTP/2", Ended());
    }

    [Fact]
    public void Headers_are_bounded_before_and_after_they_are_decoded()
    {
        Open();
        Open();
        byte[] repeated = [0x88, 0x40, 1, (byte)'a', 1, (byte)'b', .. Enumerable.Repeat((byte)0xBE, 10_000)];
        var more = Of(FrameType.Continuation, 0, 3, new byte[Frame.LengthMax]);

        Receive(Of(FrameType.Headers, Frame.EndsHeaders, 1, repeated));
        Assert.Equal(("1: response too large", false), (Ended(), _session.IsBroken));
        Receive([Of(FrameType.Headers, 0, 3, 0x88), .. Enumerable.Repeat(more, 19)]);
        Assert.Equal(("3: response too large", true), (Ended(), _session.IsBroken));
    }

    [Fact]
    public void The_headers_of_a_cancelled_stream_still_change_the_table()
    {
        _session.Cancel(Open());
        var stream = Open();

        Receive(
            Of(FrameType.Headers, Frame.EndsHeaders, 1, 0x88, 0x40, 1, (byte)'a', 1, (byte)'b'),
            Of(FrameType.Headers, Frame.EndsHeaders | Frame.EndsStream, 3, 0x88, 0xBE));

        Assert.Equal("3: 200 0", Ended());
        Assert.Equal("a: b\n", Encoding.ASCII.GetString(stream.Request.Capture!.Headers));
    }

    [Fact]
    public void A_long_head_goes_on_in_continuations()
    {
        var value = new string('~', 40_000);
        Open($"A: {value}\r\n");

        var frames = In(_session.TakeOutput().Span);

        Assert.Equal(
            [(FrameType.Headers, 1), (FrameType.Continuation, 0), (FrameType.Continuation, 4)],
            frames.Select(frame => (frame.Head.Type, frame.Head.Flags)));
        var headers = HeaderList.Of(new HpackDecoder(), [.. frames.SelectMany(frame => frame.Payload)]);
        Assert.EndsWith($"|a: {value}", headers, StringComparison.Ordinal);
    }

    [Fact]
    public void Bodies_are_sent_whole_and_never_beyond_a_window()
    {
        var rng = new Rng(69);
        long[] left = [0, 100_000, 0, 1, 0, 70_000];
        long[] windows = [65_535, 65_535, 0, 65_535, 0, 65_535];
        foreach (var id in (int[])[1, 3, 5]) Open(body: (int)left[id]);
        for (var (initial, turns) = (65_535, 0); left.Sum() > 0; turns++)
        {
            Assert.InRange(turns, 0, 10_000);
            var sent = In(_session.TakeOutput().Span);
            foreach (var (head, _) in sent.Where(frame => frame.Head.Type == FrameType.Data))
            {
                Assert.InRange(head.Length, 1, Math.Min(windows[0], windows[head.Stream]));
                (windows[0], windows[head.Stream]) =
                    (windows[0] - head.Length, windows[head.Stream] - head.Length);
                Assert.Equal((left[head.Stream] -= head.Length) == 0, head.Has(Frame.EndsStream));
            }

            var (stream, added, size) = (rng.Pick([0, 1, 5]), (int)rng.Between(1, 3000), rng.Pick([0, 9000]));
            windows[stream] += added;
            for (var id = 1; id < windows.Length; id++) windows[id] += size - initial;
            Receive(
                Numbers(FrameType.WindowUpdate, stream, added),
                Settings(new Setting(Setting.InitialWindowSize, (uint)(initial = size))));
        }
    }

    [Fact]
    public void A_response_before_the_end_of_the_body_ends_the_body()
    {
        Open(body: 100_000);
        while (Sent() != "") Assert.Equal(1, _session.Count);

        Receive(Head(1, ":status: 413", isLast: true), Numbers(FrameType.WindowUpdate, 0, 99_999));

        Assert.Equal(("1: 413 0", "Reset 1"), (Ended(), Sent()));
    }

    [Fact]
    public void The_server_gets_room_when_half_of_a_window_is_used()
    {
        _session = Agreed(receiveWindow: 65_535);
        Open();
        _ = Sent();

        Receive(Head(1), Data(1, 16_000), Data(1, 16_000));
        Assert.Equal("", Sent());
        Receive(Data(1, 1000));

        Assert.Equal(
            [.. Numbers(FrameType.WindowUpdate, 0, 33_000), .. Numbers(FrameType.WindowUpdate, 1, 33_000)],
            _session.TakeOutput().ToArray());
    }

    [Fact]
    public void Pings_are_answered_unless_the_server_never_reads_the_responses()
    {
        var ping = Of(FrameType.Ping, 0, 0, 1, 2, 3, 4, 5, 6, 7, 8);

        Receive(ping);
        Assert.Equal(Of(FrameType.Ping, 1, 0, 1, 2, 3, 4, 5, 6, 7, 8), _session.TakeOutput().ToArray());
        Receive([.. Enumerable.Repeat(ping, 10_001)]);

        Assert.True(_session.IsBroken);
    }

    [Fact]
    public void Whatever_the_server_sends_each_stream_ends_exactly_once()
    {
        var (rng, answered) = (new Rng(3), 0);
        byte[][] frames =
        [
            RichResponse(1), RichResponse(3), Head(5), Data(5, 9), Data(3, 0, true),
            Numbers(FrameType.Reset, 3, 7),
            Numbers(FrameType.GoAway, 0, 3, 0), Numbers(FrameType.WindowUpdate, 5, 1 << 30),
            Settings(new(1, 0), new(3, 1), new(4, 9)), Numbers(FrameType.Ping, 0, 0, 0),
        ];
        for (var i = 0; i < 5000; i++)
        {
            _session = Agreed();
            Http2Stream[] streams = [Open(), Open(body: 9), Open(body: i % 50 == 0 ? 70_000 : 0)];
            for (var left = rng.Between(1, 6); left > 0; left--)
            {
                var bytes = rng.Pick(frames).ToArray();
                if (rng.Chance(1, 2)) bytes[rng.Below(bytes.Length)] = (byte)rng.Below(rng.Pick([10, 256]));
                Receive(bytes);
                if (rng.Chance(1, 2)) _ = Sent();
            }

            _session.OnClosed("connection closed");
            var ended = new List<Http2Stream>();
            while (_session.TryTakeEnded(out var stream)) ended.Add(stream);
            Assert.Equal(streams, ended.OrderBy(stream => stream.Id));
            Assert.All(ended, stream => Assert.True(stream.Error is not null || stream.Status >= 200));
            answered += ended.Count(stream => stream.Error is null);
        }

        Assert.InRange(answered, 500, 10_000);
    }

    private static Http2Session Agreed(int receiveWindow = Http2Session.ReceiveWindow)
    {
        var session = new Http2Session(isTls: false, receiveWindow);
        session.Receive(Settings(), 1);
        _ = session.TakeOutput();
        return session;
    }

    private static byte[] RichResponse(int stream)
    {
        var block = Block(":status: 200|a: b");
        return
        [
            .. Head(stream, ":status: 103|link: x"),
            .. Of(FrameType.Headers, Frame.Padded | Frame.Prioritized, stream, 1, 0, 0, 0, 0, 9, block[0], 0),
            .. Of(FrameType.Continuation, 0, stream, block[1..3]),
            .. Of(FrameType.Continuation, Frame.EndsHeaders, stream, block[3..]),
            .. Of((FrameType)77, 0, 0, 1),
            .. Of(FrameType.Data, Frame.Padded, stream, 2, 7, 8, 0, 0),
            .. Of(FrameType.Data, 0, stream, 9),
            .. Head(stream, "checksum: 1", isLast: true),
        ];
    }

    private Http2Stream Open(string headers = "", int body = 0)
    {
        var stream = new Http2Stream(new RequestTiming(), _ => { });
        var request = $"PUT / HTTP/1.1\r\nHost: h\r\n{headers}\r\n{new string('x', body)}";
        stream.Begin(new OutgoingRequest
        {
            Bytes = Encoding.ASCII.GetBytes(request),
            Capture = new ResponseCapture { WantsBody = true },
        });
        _session.Open(stream);
        return stream;
    }

    private void Receive(params byte[][] frames) => _session.Receive([.. frames.SelectMany(f => f)], 1);

    private string Sent() => string.Join(
        ", ", In(_session.TakeOutput().Span).Select(frame => $"{frame.Head.Type} {frame.Head.Stream}"));

    private string Ended()
    {
        var ended = new List<string>();
        while (_session.TryTakeEnded(out var stream))
            ended.Add($"{stream.Id}: {stream.Error ?? $"{stream.Status} {stream.BodyBytes}"}");
        return string.Join(", ", ended);
    }
}
