using System.Buffers;
using System.Buffers.Binary;
using System.Runtime.CompilerServices;
using System.Text;

namespace Hyperscale.Det.Kernel.Wire;

/// <summary>Writes numbered fields into a reusable buffer.</summary>
/// <remarks>A field is a tag (number and kind in one varint) and a value: a varint, or a length and that many
/// bytes. So readers can skip unknown fields. Signed numbers are zigzag-coded. A list repeats its field.
/// Varints have at most 10 bytes, least significant group first.</remarks>
public sealed class FieldWriter
{
    /// <summary>Largest field number.</summary>
    public const int FieldMax = 4095;

    /// <summary>4 MiB. A larger buffer is released after its message.</summary>
    private const int KeptBytesMax = 4 * 1024 * 1024;

    private byte[] _buffer = new byte[512];
    private int _length;

    public WireCache? Cache { get; init; }

    public ReadOnlySpan<byte> Written => _buffer.AsSpan(0, _length);

    public int Length => _length;

    /// <summary>A copy of the written bytes.</summary>
    public byte[] ToArray() => Written.ToArray();

    /// <summary>The written bytes, after which the writer is empty. A large buffer is handed over, not
    /// copied.</summary>
    public ReadOnlyMemory<byte> Take()
    {
        var taken = _buffer.Length > KeptBytesMax ? _buffer.AsMemory(0, _length) : ToArray();
        Clear();
        return taken;
    }

    /// <summary>Makes room at once. To grow step by step takes up to three times the memory.</summary>
    public void Reserve(long bytes) => Room((int)Math.Min(bytes, Array.MaxLength - _length));

    public void Clear()
    {
        _length = 0;
        if (_buffer.Length > KeptBytesMax) _buffer = new byte[KeptBytesMax];
    }

    /// <summary>Removes everything after the first <paramref name="length"/> bytes.</summary>
    public void CutTo(int length)
    {
        Invariant.Holds(length >= 0 && length <= _length);
        _length = length;
    }

    public void Number(int field, long value)
    {
        Tag(field, FieldKind.Number);
        Packed(unchecked((ulong)((value << 1) ^ (value >> 63))));
    }

    /// <summary>Eight bytes for a value that is not a quantity, such as an id.</summary>
    public void Bits(int field, ulong value)
    {
        Tag(field, FieldKind.Bits);
        var target = Room(sizeof(ulong));
        BinaryPrimitives.WriteUInt64LittleEndian(target, value);
        _length += sizeof(ulong);
    }

    public void Flag(int field, bool value) => Number(field, value ? 1 : 0);

    public void Text(int field, string value)
    {
        var mark = Begin(field);
        _length += Ascii.FromUtf16(value, Room(value.Length), out var count) == OperationStatus.Done
            ? count
            : Encoding.UTF8.GetBytes(value, Room(Encoding.UTF8.GetByteCount(value)));
        End(mark);
    }

    public void Bytes(int field, ReadOnlySpan<byte> value)
    {
        Tag(field, FieldKind.Bytes);
        Packed((ulong)value.Length);
        value.CopyTo(Room(value.Length));
        _length += value.Length;
    }

    /// <summary>A number without a tag: before the first field (see <see cref="FieldReader.Leading"/>), or in
    /// a field that contains only numbers (see <see cref="Varint.TryRead"/>).</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public void Packed(ulong value)
    {
        if (value < 0x80 && _length < _buffer.Length) _buffer[_length++] = (byte)value;
        else PackLong(value);
    }

    /// <summary>Writes the fields of <paramref name="value"/> as one nested field.</summary>
    public void Nested<T>(int field, T value, Action<FieldWriter, T> write)
    {
        var mark = Begin(field);
        write(this, value);
        End(mark);
    }

    /// <summary>Starts a nested field. Pass the result to <see cref="End"/>.</summary>
    public int Begin(int field)
    {
        Tag(field, FieldKind.Bytes);
        // Reserve one byte for the length. Longer values are rare and are moved at the end.
        Room(1);
        return ++_length;
    }

    public void End(int mark)
    {
        var length = _length - mark;
        Invariant.Holds(length >= 0);
        var extra = Varint.LengthOf((ulong)length) - 1;
        if (extra > 0)
        {
            Room(extra);
            _buffer.AsSpan(mark, length).CopyTo(_buffer.AsSpan(mark + extra));
        }

        _length = mark - 1;
        Packed((ulong)length);
        _length += length;
    }

    [MethodImpl(MethodImplOptions.NoInlining)]
    private void PackLong(ulong value) => _length += Varint.Write(Room(Varint.BytesMax), value);

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private void Tag(int field, FieldKind kind)
    {
        Invariant.Holds(field is > 0 and <= FieldMax);
        Packed(((ulong)field << 2) | (byte)kind);
    }

    private Span<byte> Room(int bytes)
    {
        if (_buffer.Length - _length < bytes)
            Array.Resize(ref _buffer, Math.Max(_buffer.Length * 2, _length + bytes));
        return _buffer.AsSpan(_length);
    }
}

internal enum FieldKind : byte { Number = 0, Bytes = 1, Bits = 2 }
