using System.Net.WebSockets;
using CsCheck;
using Hyperscale.Det.Shell.Load.Generator.WebSockets;

namespace Hyperscale.Det.Tests.Shell.Load.Generator;

public sealed class MessageChannelTests
{
    [Fact]
    public void Messages_arrive_whole_however_their_bytes_are_cut() =>
        Gen.Select(Gen.Byte.Array[0, 9000].Array[0, 5], Gen.Int[1, 9000], Gen.Int[1, 9000]).Sample(
            (messages, frame, piece) =>
            {
                var bytes = new List<byte>();
                using var server = WebSocket.CreateFromStream(
                    new FrameStream(sent => bytes.AddRange(sent.ToArray())),
                    new WebSocketCreationOptions { IsServer = true });
                foreach (var message in messages) Send(server, message, frame);

                Assert.Equal(messages, Read([.. bytes], piece, out var last));
                Assert.Equal(MessageProgress.Partial, last);
            }, iter: 200);

    [Fact]
    public void Any_bytes_are_read_without_an_exception() =>
        Gen.Select(Gen.Byte.Array[0, 300], Gen.Int[1, 300]).Sample(
            (bytes, piece) => { Read(bytes, piece, out _); }, iter: 5000);

    private static void Send(WebSocket server, byte[] message, int frame)
    {
        var sent = 0;
        do
        {
            var next = Math.Min(sent + frame, message.Length);
            var sending = server.SendAsync(
                message.AsMemory(sent, next - sent), WebSocketMessageType.Binary,
                endOfMessage: next == message.Length, CancellationToken.None).AsTask();
            Assert.True(sending.IsCompletedSuccessfully);
            sent = next;
        }
        while (sent < message.Length);
    }

    private static List<byte[]> Read(byte[] bytes, int piece, out MessageProgress last)
    {
        var messages = new List<byte[]>();
        using var channel = new MessageChannel(_ => { });
        last = MessageProgress.Partial;
        foreach (var part in bytes.Chunk(piece))
        {
            channel.Feed(part);
            while ((last = channel.Read()) == MessageProgress.Whole) messages.Add(channel.Message.ToArray());
            if (last != MessageProgress.Partial) break;
        }

        return messages;
    }
}
