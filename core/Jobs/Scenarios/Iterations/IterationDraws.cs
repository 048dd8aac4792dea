using System.Collections.Immutable;
using Hyperscale.Det.Jobs.Scenarios.Formulas;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Jobs.Scenarios.Iterations;

/// <summary>The row of a data file for an iteration, in the order of <see cref="ProgramTable.Columns"/>;
/// null if none is left.</summary>
public delegate IReadOnlyList<TypedValue>? RowSource(int table, IterationNumber number);

/// <summary>Draws the variables, rows and choices of one user's iterations and setups.</summary>
/// <remarks>Random values depend only on the seed, a salt and the iteration's number. With a seed, the salt
/// follows from the workflow and the attempt. So the same job sends the same values, however many workers
/// share it.</remarks>
internal sealed class IterationDraws(ScenarioProgram program, IterationValues values)
{
    private Rng? _rng;
    private IterationNumber _number;
    private bool _isSetup;
    private ulong _setups;

    /// <summary>The list that the iteration takes at each choice.</summary>
    public int[] Chosen { get; } = new int[program.Choices.Length];

    // A user that repeats its setup keeps its values, but chooses and thinks anew.
    public Rng Random => _rng ??= _isSetup
        ? Rng.Stream(Rng.Draw(program.Seed, "user", n: (ulong)_number.User), "setup", n: _setups)
        : Rng.Stream(program.Seed, "scenario", n: (ulong)_number.OfAll);

    /// <returns>False if a file has no row left.</returns>
    public bool Begin(IterationNumber number, RowSource rows, bool isSetup, WallTime now)
    {
        (_number, _rng, _isSetup) = (number, null, isSetup);
        Forget();
        values.PutNumber(program.User, number.User + 1);
        values.PutNumber(program.Run, number.OfUser + 1);
        values.PutNumber(program.Status, 0);
        if (isSetup) _setups++;
        var ofUser = isSetup ? Rng.Stream(program.Seed, "setup", n: (ulong)number.OfAll) : null;
        // Shared headers need values in the setup too, and those last for the setup only.
        var drawsAll = isSetup && program.Scenario.SharedHeaders.Count > 0;
        // A time is that of the iteration, also if the setup names it.
        foreach (var (slot, variable, lane, isPerUser) in program.Drawn)
            if (isPerUser == isSetup || drawsAll || variable.Source is VariableSource.Time)
                values.Put(slot, Draw(variable.Source, lane, isPerUser ? ofUser : null, now));
        for (var i = 0; i < Chosen.Length; i++) Chosen[i] = Choose(program.Choices[i]);
        for (var i = 0; i < program.Tables.Length; i++)
        {
            var table = program.Tables[i];
            if (table.IsPerUser == isSetup)
            {
                if (rows(i, number) is not { } row) return false;
                Put(table, row);
            }
            else if (drawsAll)
            {
                // Only the iterations use these rows up, so a setup always has one.
                var own = table.Data.Pick == RowPick.Random ? Random.Below(long.MaxValue) : number.OfAll;
                if ((rows(i, number with { OfAll = own }) ?? rows(i, default)) is { } row) Put(table, row);
            }
        }

        return true;
    }

    /// <summary>Draws for a parallel step, so that the order of responses changes no value.</summary>
    public void BranchOff(IterationDraws of) => _rng = new Rng(of.Random.Next());

    public void Renew(ImmutableArray<int> uuids)
    {
        foreach (var slot in uuids) values.Put(slot, NewUuid(Random));
    }

    private static TypedValue NewUuid(Rng rng) =>
        new(new Uuid(rng.Next(), rng.Next()).ToString(), ValueKind.Quoted);

    private void Put(ProgramTable table, IReadOnlyList<TypedValue> row)
    {
        for (var c = 0; c < table.Columns.Length; c++) values.Put(table.Columns[c].Slot, row[c]);
    }

    private void Forget()
    {
        if (program.SetupCount > 0 && !_isSetup)
        {
            foreach (var slot in program.OfRun) values.Put(slot, "");
            return;
        }

        // What was computed from a secret is still masked if a later run gets it back.
        for (var slot = 0; slot < values.All.Count; slot++)
            if (program.At(slot).Formula is null) values.Put(slot, "");
    }

    private int Choose(IReadOnlyList<int> weights)
    {
        var (left, list) = (Random.Below(weights.Sum()), 0);
        while (left >= weights[list]) left -= weights[list++];
        return list;
    }

    /// <param name="ofUser">Null for a value of this iteration or setup only.</param>
    private TypedValue Draw(VariableSource source, ValueLane? lane, Rng? ofUser, WallTime now) =>
        source switch
        {
            { Fixed: { } value } => new(value, source.Kind),
            VariableSource.Secret or VariableSource.Given => "",
            VariableSource.Time time => time.At(now),
            VariableSource.Random(var from, var to) =>
                IterationValues.Number((ofUser ?? Random).Between(from, to)),
            VariableSource.OneOf(var texts) => (ofUser ?? Random).Pick(texts),
            VariableSource.Counter(var first) =>
                IterationValues.Number(first + (lane?.NumberOf(_number.OfAll) ?? _number.OfAll)),
            _ => NewUuid(ofUser ?? Random),
        };
}
