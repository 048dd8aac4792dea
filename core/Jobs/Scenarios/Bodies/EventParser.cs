using System.Buffers;
using System.Text;

namespace Hyperscale.Det.Jobs.Scenarios.Bodies;

/// <summary>Finds server-sent events or lines in bytes that come in any pieces.</summary>
/// <remarks>Events are read as in the HTML standard, "Interpreting an event stream". It ignores <c>id</c> and
/// <c>retry</c>, which only matter to a client that connects again.</remarks>
public sealed class EventParser
{
    /// <summary>Of one line, and of the data of one event.</summary>
    public const int BytesMax = 1024 * 1024;

    /// <summary>The type of a line, and of an event that names none.</summary>
    public const string DefaultType = "message";

    // The start of a line whose end has not come yet.
    private readonly ArrayBufferWriter<byte> _line = new();

    // The data so far, with a line feed after each of its lines.
    private readonly ArrayBufferWriter<byte> _data = new();
    private bool _isOfLines;
    private bool _isFirstLine;
    private bool _isAfterReturn;
    private bool _hasEvent;

    /// <summary>Of the event that was just found.</summary>
    public string Type { get; private set; } = DefaultType;

    /// <summary>Of the event that was just found.</summary>
    public ReadOnlySpan<byte> Data => _data.WrittenSpan[..^1];

    /// <summary>Whether something exceeds <see cref="BytesMax"/>; then it finds nothing more.</summary>
    public bool IsTooLong { get; private set; }

    /// <summary>Gets ready for another stream.</summary>
    public void Begin(StreamFormat format)
    {
        _isOfLines = format == StreamFormat.Lines;
        (_isFirstLine, _isAfterReturn, IsTooLong) = (true, false, false);
        _line.ResetWrittenCount();
        BeginEvent();
    }

    /// <summary>Takes bytes up to the end of the next event; false if it took all and needs more.</summary>
    public bool TryNext(scoped ref ReadOnlySpan<byte> bytes)
    {
        if (_hasEvent) BeginEvent();
        while (!bytes.IsEmpty && !_hasEvent && !IsTooLong)
        {
            // A line ends with its return, so that an event is not late if the line feed is.
            if (_isAfterReturn && bytes[0] == '\n') bytes = bytes[1..];
            var end = bytes.IndexOfAny((byte)'\r', (byte)'\n');
            var piece = end < 0 ? bytes : bytes[..end];
            _isAfterReturn = end >= 0 && bytes[end] == '\r';
            bytes = end < 0 ? default : bytes[(end + 1)..];
            if (_line.WrittenCount + piece.Length > BytesMax) IsTooLong = true;
            else if (end >= 0 && _line.WrittenCount == 0) TakeLine(piece);
            else
            {
                Add(_line, piece);
                if (end >= 0) TakeKeptLine();
            }
        }

        return _hasEvent;
    }

    /// <summary>The server has ended the stream. True if that ends a last line; half an event is dropped.
    /// </summary>
    public bool TryEnd()
    {
        if (_hasEvent) BeginEvent();
        if (_isOfLines && !IsTooLong) TakeKeptLine();
        return _hasEvent;
    }

    private static void Add(ArrayBufferWriter<byte> buffer, ReadOnlySpan<byte> bytes)
    {
        if (bytes.IsEmpty) return;
        bytes.CopyTo(buffer.GetSpan(bytes.Length));
        buffer.Advance(bytes.Length);
    }

    private void BeginEvent()
    {
        (_hasEvent, Type) = (false, DefaultType);
        _data.ResetWrittenCount();
    }

    private void TakeKeptLine()
    {
        TakeLine(_line.WrittenSpan);
        _line.ResetWrittenCount();
    }

    private void TakeLine(ReadOnlySpan<byte> line)
    {
        if (_isFirstLine && line.StartsWith("\uFEFF"u8)) line = line[3..];
        _isFirstLine = false;
        if (!_isOfLines && !line.IsEmpty)
        {
            TakeField(line);
            return;
        }

        if (!line.IsEmpty) AddData(line);
        if (_data.WrittenCount > 0) _hasEvent = true;
        else BeginEvent();
    }

    private void TakeField(ReadOnlySpan<byte> line)
    {
        var colon = line.IndexOf((byte)':');
        var name = colon < 0 ? line : line[..colon];
        var value = colon < 0 ? default : line[(colon + 1)..];
        if (value is [(byte)' ', ..]) value = value[1..];
        if (name.SequenceEqual("data"u8)) AddData(value);
        else if (name.SequenceEqual("event"u8))
            Type = value.IsEmpty ? DefaultType : Encoding.UTF8.GetString(value);
    }

    private void AddData(ReadOnlySpan<byte> line)
    {
        IsTooLong = _data.WrittenCount + line.Length > BytesMax;
        if (IsTooLong) return;
        Add(_data, line);
        Add(_data, "\n"u8);
    }
}

/// <summary>What an event of a stream is.</summary>
public enum StreamFormat : byte
{
    /// <summary>A server-sent event.</summary>
    Events,

    /// <summary>A line that is not empty.</summary>
    Lines,

    /// <summary>A piece of the body, as it arrives.</summary>
    Chunks,
}
