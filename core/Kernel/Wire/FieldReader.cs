using System.Buffers.Binary;
using System.Globalization;
using System.Runtime.CompilerServices;
using System.Text;
using System.Text.Unicode;

namespace Hyperscale.Det.Kernel.Wire;

/// <summary>Reads fields of <see cref="FieldWriter"/> from untrusted bytes.</summary>
/// <remarks>It never throws. It keeps the first fault, with the name of the field. After that, every read
/// returns a default and <see cref="Next"/> returns false. Unknown fields are skipped. If a single field
/// occurs twice, the last one counts.</remarks>
public ref struct FieldReader(ReadOnlySpan<byte> bytes)
{
    private const string Unnamed = "";

    private ReadOnlySpan<byte> _rest = bytes;
    private FieldKind _kind;
    private int _field;
    private bool _isUnread;
    private ulong _seen;

    /// <summary>The first fault; null if there is none.</summary>
    public string? Fault { get; private set; }

    public WireCache? Cache { get; init; }

    /// <summary>Moves to the next field; false at the end and after a fault.</summary>
    public bool Next(out int field)
    {
        if (_isUnread && Fault is null) Skip();
        field = 0;
        if (Fault is not null || _rest.IsEmpty) return false;
        var tag = TakeVarint();
        if (Fault is not null) return false;
        var number = tag >> 2;
        if (number is 0 or > FieldWriter.FieldMax) return Fail("has a field numbered {0}", number);
        _field = field = (int)number;
        _kind = (FieldKind)(tag & 3);
        if (_kind > FieldKind.Bits) return Fail("field {0} is of an unknown kind", _field);
        _isUnread = true;
        if (_field < 64) _seen |= 1UL << _field;
        return true;
    }

    /// <summary>The number before the first field, which says what kind of value follows.</summary>
    public int Leading(string name)
    {
        if (Fault is not null) return 0;
        if (Varint.TryRead(ref _rest, out var value) && value <= int.MaxValue) return (int)value;
        Fail($"{name} is missing or out of range");
        return 0;
    }

    /// <summary>Looks ahead for the field that says what kind of value the other fields make.</summary>
    public TEnum Kind<TEnum>(int field, TEnum last)
        where TEnum : struct, Enum
    {
        var ahead = this;
        var isFound = false;
        while (!isFound && ahead.Next(out var next)) isFound = next == field;
        ahead.Require(isFound, "kind");
        var kind = ahead.Choice("kind", last);
        Fault = ahead.Fault;
        return kind;
    }

    /// <summary>A number from <paramref name="min"/> to <paramref name="max"/>.</summary>
    public long Number(string name, long min = long.MinValue, long max = long.MaxValue)
    {
        if (!Take(FieldKind.Number, name)) return 0;
        var raw = TakeVarint();
        var value = unchecked((long)(raw >> 1) ^ -(long)(raw & 1));
        if (Fault is not null) return 0;
        if (value >= min && value <= max) return value;
        Fail("{0} is {1}; {2} to {3} is allowed", name, value, min, max);
        return 0;
    }

    /// <summary>The number of an enum's member.</summary>
    /// <param name="unused">The numbers in the range that no member has.</param>
    public long Choice(string name, long min, long max, scoped ReadOnlySpan<long> unused)
    {
        var value = Number(name, min, max);
        if (!unused.Contains(value)) return value;
        Fail($"{name} is {value}, which has no meaning");
        return 0;
    }

    public int Integer(string name, int min = int.MinValue, int max = int.MaxValue) =>
        (int)Number(name, min, max);

    public bool Flag(string name) => Number(name, 0, 1) == 1;

    public ulong Bits(string name)
    {
        if (!Take(FieldKind.Bits, name)) return 0;
        if (_rest.Length < sizeof(ulong))
        {
            FailAsCutOff(name);
            return 0;
        }

        var value = BinaryPrimitives.ReadUInt64LittleEndian(_rest);
        _rest = _rest[sizeof(ulong)..];
        return value;
    }

    /// <summary>An enum value from 0 to <paramref name="last"/>, without gaps.</summary>
    public TEnum Choice<TEnum>(string name, TEnum last)
        where TEnum : struct, Enum
    {
        // Avoid boxing, because every record and replica message has such a field.
        if (Unsafe.SizeOf<TEnum>() != sizeof(byte))
            return (TEnum)Enum.ToObject(typeof(TEnum), Number(name, 0, Convert.ToInt64(last, null)));
        var value = (byte)Number(name, 0, Unsafe.BitCast<TEnum, byte>(last));
        return Unsafe.BitCast<byte, TEnum>(value);
    }

    /// <summary>A text of at most <paramref name="charactersMax"/> UTF-16 code units.</summary>
    public string Text(string name, int charactersMax)
    {
        var bytes = Bytes(name, charactersMax * 3);
        if (Fault is not null) return "";
        if (!Utf8.IsValid(bytes))
        {
            Fail($"{name} is not UTF-8");
            return "";
        }

        var text = Encoding.UTF8.GetString(bytes);
        if (text.Length <= charactersMax) return text;
        Fail($"{name} has {text.Length} characters; at most {charactersMax} are allowed");
        return "";
    }

    /// <summary>A node's name.</summary>
    public NodeId Node(string name)
    {
        var text = Text(name, NodeId.LengthMax);
        if (NodeId.IsValid(text)) return NodeId.Of(text);
        Fail($"{name} is not a node name; use 1 to {NodeId.LengthMax} characters of a-z 0-9 - _ . /");
        return default;
    }

    public ReadOnlySpan<byte> Bytes(string name, int bytesMax)
    {
        if (!Take(FieldKind.Bytes, name)) return default;
        var length = TakeVarint();
        if (Fault is not null) return default;
        if (length > (ulong)_rest.Length)
        {
            FailAsCutOff(name);
            return default;
        }

        if (length > (ulong)bytesMax)
        {
            Fail("{0} has {1} bytes; at most {2} are allowed", name, length, bytesMax);
            return default;
        }

        var value = _rest[..(int)length];
        _rest = _rest[(int)length..];
        return value;
    }

    /// <summary>A value made from the nested fields by <paramref name="read"/>.</summary>
    public T? Nested<T>(string name, FieldsReader<T> read)
    {
        var inner = Enter(name);
        var value = read(ref inner);
        Leave(inner, name);
        return Fault is null ? value : default;
    }

    /// <summary>Adds one element with nested fields to a list.</summary>
    public void Element<T>(string name, List<T> list, int countMax, FieldsReader<T?> read)
    {
        if (!HasRoom(name, list.Count, countMax)) return;
        var inner = Enter(name);
        var value = read(ref inner);
        if (inner.Fault is not null) Fail("{0}[{1}]: {2}", name, list.Count, inner.Fault);
        if (Fault is null && value is not null) list.Add(value);
    }

    /// <summary>A reader for nested fields. Pass it to <see cref="Leave"/> afterwards.</summary>
    public FieldReader Enter(string name) => new(Bytes(name, int.MaxValue)) { Cache = Cache };

    /// <summary>Takes over a fault from nested fields.</summary>
    public void Leave(in FieldReader inner, string name)
    {
        if (inner.Fault is not null) Fail($"{name}: {inner.Fault}");
    }

    /// <summary>Whether the list may have another element; reports a fault if not.</summary>
    public bool HasRoom(string name, int count, int countMax) =>
        count < countMax || Fail("{0} has more than {1} elements", name, countMax);

    /// <summary>Whether this field has come. Only for fields up to 63.</summary>
    public readonly bool HasSeen(int field) => (_seen & (1UL << field)) != 0;

    /// <summary>Reports a fault if this field is missing. Only for fields up to 63.</summary>
    public void Require(int field, string name) => Require(HasSeen(field), name);

    /// <summary>Reports a fault if a required field is missing.</summary>
    public void Require(bool isPresent, string name)
    {
        if (!isPresent) Fail($"{name} is missing");
    }

    /// <summary>Reports a fault. Only the first one is kept.</summary>
    public bool Fail(string fault)
    {
        Fault ??= fault;
        return false;
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private bool Take(FieldKind kind, string name)
    {
        if (Fault is not null) return false;
        _isUnread = false;
        return _kind == kind || Fail($"{name} is of the wrong kind");
    }

    private void Skip()
    {
        switch (_kind)
        {
            case FieldKind.Number:
                _isUnread = false;
                TakeVarint();
                break;
            case FieldKind.Bytes:
                Bytes(Unnamed, int.MaxValue);
                break;
            case FieldKind.Bits:
                Bits(Unnamed);
                break;
            default:
                throw new System.Diagnostics.UnreachableException($"unhandled {_kind}");
        }
    }

    private void FailAsCutOff(string name) =>
        Fail(name is Unnamed ? $"field {_field} is cut off" : $"{name} is cut off");

    // An interpolated text would cost its method time even where nothing fails.
    [MethodImpl(MethodImplOptions.NoInlining)]
    private bool Fail(string format, params object[] values) =>
        Fail(string.Format(CultureInfo.InvariantCulture, format, values));

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private ulong TakeVarint()
    {
        if (_rest is not [< 0x80 and var small, ..]) return TakeLongVarint();
        _rest = _rest[1..];
        return small;
    }

    private ulong TakeLongVarint()
    {
        if (Varint.TryRead(ref _rest, out var value)) return value;
        Fail("a number at field {0} is cut off or too long", _field);
        return 0;
    }
}

/// <summary>Makes a value from fields. Faults are reported to the reader.</summary>
public delegate T FieldsReader<out T>(ref FieldReader reader);
