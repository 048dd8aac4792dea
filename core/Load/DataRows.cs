using Hyperscale.Det.Jobs.Scenarios;
using Hyperscale.Det.Jobs.Scenarios.Formulas;
using Hyperscale.Det.Jobs.Scenarios.Iterations;

namespace Hyperscale.Det.Load;

/// <summary>The rows of a data file, with the columns that a scenario uses.</summary>
public sealed class DataRows
{
    private readonly ProgramTable _table;
    private readonly ulong _seed;
    private readonly IReadOnlyList<TypedValue[]> _rows;

    /// <param name="rows">Each has the columns of the table, in their order.</param>
    public DataRows(ProgramTable table, ulong seed, IReadOnlyList<TypedValue[]> rows) =>
        (_table, _seed, _rows) = (table, seed, rows);

    /// <summary>Where the workflow's rows are, for messages.</summary>
    public string File => _table.Lane is null ? _table.Data.File : $"its share of {_table.Data.File}";

    public bool IsPerUser => _table.IsPerUser;

    /// <summary>How many rows the workflow has.</summary>
    public long Count => _table is { Data.Pick: RowPick.Unique, Lane: { } lane }
        ? Enumerable.Range(0, _rows.Count).TakeWhile(draw => lane.NumberOf(draw) < _rows.Count).Count()
        : _rows.Count;

    /// <summary>The row of an iteration; null if every row has been used.</summary>
    public IReadOnlyList<TypedValue>? RowOf(IterationNumber iteration) =>
        RowDraw.RowOf(_table.Data, _seed, iteration.OfAll, _rows.Count, _table.Lane) is { } index
            ? _rows[(int)index]
            : null;
}
