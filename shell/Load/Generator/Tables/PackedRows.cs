using System.Buffers;
using System.Collections;
using System.Runtime.InteropServices;
using System.Text;
using Hyperscale.Det.Jobs.Scenarios.Formulas;

namespace Hyperscale.Det.Shell.Load.Generator.Tables;

/// <summary>The rows of a data file in one piece of memory, which other processes of this machine can use as
/// it is. As objects, they would take ten times as much.</summary>
/// <remarks>First come the cells, each as its kind and its text. Then come the places where they end, the
/// number of rows, and that of columns.</remarks>
public sealed class PackedRows(ReadOnlyMemory<byte> bytes) : IReadOnlyList<TypedValue[]>
{
    private readonly int _columns = MemoryMarshal.Read<int>(bytes.Span[^sizeof(int)..]);

    public ReadOnlyMemory<byte> Bytes => bytes;

    public int Count { get; } = MemoryMarshal.Read<int>(bytes.Span[^(2 * sizeof(int))..]);

    public TypedValue[] this[int index]
    {
        get
        {
            var ends = MemoryMarshal.Cast<byte, int>(bytes.Span[^(((Count * _columns) + 2) * sizeof(int))..]);
            var row = new TypedValue[_columns];
            for (var column = 0; column < row.Length; column++)
            {
                var number = (index * _columns) + column;
                var cell = bytes.Span[(number == 0 ? 0 : ends[number - 1])..ends[number]];
                row[column] = new TypedValue(Encoding.UTF8.GetString(cell[1..]), (ValueKind)cell[0]);
            }

            return row;
        }
    }

    public IEnumerator<TypedValue[]> GetEnumerator() =>
        Enumerable.Range(0, Count).Select(index => this[index]).GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

    internal sealed class Writer(int columns)
    {
        private readonly ArrayBufferWriter<byte> _cells = new();
        private readonly List<int> _ends = [];

        public int Count { get; private set; }

        public void Add(TypedValue[] row)
        {
            Count++;
            foreach (var value in row)
            {
                _cells.Write([(byte)value.Kind]);
                Encoding.UTF8.GetBytes(value.Text, _cells);
                _ends.Add(_cells.WrittenCount);
            }
        }

        public PackedRows Finish()
        {
            _ends.AddRange(Count, columns);
            byte[] packed =
                [.. _cells.WrittenSpan, .. MemoryMarshal.AsBytes(CollectionsMarshal.AsSpan(_ends))];
            return new PackedRows(packed);
        }
    }
}
