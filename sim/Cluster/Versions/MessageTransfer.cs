using System.Reflection;
using Hyperscale.Det.Kernel.Wire;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Protocol.Codec;

namespace Hyperscale.Det.Sim.Cluster.Versions;

/// <summary>Hands messages from one build of core to another: as bytes, as on a connection.</summary>
/// <param name="from">The build that encodes.</param>
/// <param name="to">The build that decodes.</param>
internal sealed class MessageTransfer(Assembly from, Assembly to)
{
    private readonly object _writer = Activator.CreateInstance(from.Like(typeof(FieldWriter)))!;

    private readonly MethodInfo _clear = Method(from.Like(typeof(FieldWriter)), nameof(FieldWriter.Clear));

    private readonly MethodInfo _written =
        Method(from.Like(typeof(FieldWriter)), nameof(FieldWriter.ToArray));

    private readonly MethodInfo _encode =
        Method(from.Like(typeof(MessageCodec)), nameof(MessageCodec.Encode));

    private readonly Func<byte[], object> _decode = typeof(MessageTransfer)
        .GetMethod(nameof(DecoderOf), BindingFlags.NonPublic | BindingFlags.Static)!
        .MakeGenericMethod(to.Like(typeof(Message)))
        .Invoke(null, [Method(to.Like(typeof(MessageCodec)), nameof(MessageCodec.TryDecode))])
        as Func<byte[], object> ?? throw new MissingMethodException(nameof(MessageCodec.TryDecode));

    private delegate bool Decoder<T>(ReadOnlySpan<byte> payload, out T? message, out string fault);

    /// <exception cref="UnreadableMessageException">The other build does not understand the
    /// message.</exception>
    public object Take(object message)
    {
        _clear.Invoke(_writer, null);
        _encode.Invoke(null, BindingFlags.DoNotWrapExceptions, null, [message, _writer], null);
        return _decode((byte[])_written.Invoke(_writer, null)!);
    }

    private static Func<byte[], object> DecoderOf<T>(MethodInfo tryDecode)
        where T : class
    {
        var decode = tryDecode.CreateDelegate<Decoder<T>>();
        return payload => decode(payload, out var message, out var fault)
            ? message!
            : throw new UnreadableMessageException(fault);
    }

    private static MethodInfo Method(Type type, string name) =>
        type.GetMethod(name) ?? throw new MissingMethodException(type.FullName, name);
}

/// <summary>A build got a message that it cannot read.</summary>
internal sealed class UnreadableMessageException(string fault)
    : Exception($"the other build cannot read a message: {fault}");
