using System.Collections.Immutable;
using System.Globalization;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Scenarios;

/// <summary>One user's way through the steps: which comes next, and the values on the way.</summary>
/// <remarks>Each run begins as a new visitor, but with the values of the user's setup. It ends after its last
/// step, or when a step fails.</remarks>
/// <param name="note">Hears what the user should know about a run.</param>
public sealed class ScenarioRun(ScenarioProgram program, AnswerParts parts, Action<string>? note = null)
{
    private static readonly Duration PauseMax = Duration.FromMinutes(30 * 24 * 60);

    // By status, which has three digits. So a target that fails costs no memory either.
    private static readonly ImmutableArray<string> StatusErrors =
        [.. Enumerable.Range(0, 1000).Select(status => $"status {Text(status)}")];

    private readonly string[] _values = new string[program.ValueCount];
    private readonly bool[] _isExtracted = new bool[program.ValueCount];
    private readonly int[] _chosen = new int[program.Choices.Length];
    private Func<string, string>? _valueOf;
    private Rng? _rng;
    private RunNumber _number;
    private ulong _setups;
    private int _next;

    // Repetitions of the current step that are still to come.
    private int _left;

    /// <summary>By number; valid until the next run.</summary>
    public IReadOnlyList<string> Values => _values;

    /// <summary>For variables with a time. Set it before a run begins, if the program needs it.</summary>
    public WallTime Now { get; set; }

    public ProgramStep Current => program.Steps[Index];

    /// <summary>The number of the current step, or of the last one after the end.</summary>
    public int Index { get; private set; }

    /// <summary>The think times of the steps that a failure has kept the user from; null unless the run has
    /// failed.</summary>
    public Duration? MissedThinking { get; private set; }

    /// <summary>Whether the run has failed before its last step, or before the last repeat of it.</summary>
    public bool HasMissedSteps { get; private set; }

    /// <summary>Whether the steps are those of the user's setup.</summary>
    public bool IsInSetup { get; private set; }

    /// <summary>Whether no step follows the current one, not even one that may be skipped.</summary>
    public bool IsAtEnd => _left == 0 && _next >= StepsEnd;

    /// <summary>Begins a run. Rows of data files are drawn by <paramref name="rows"/>: table and run to the
    /// row's columns in the order of <see cref="ProgramTable.Columns"/>.</summary>
    /// <returns>False if a file has no row left for it: then there is no run.</returns>
    public bool Begin(RunNumber number, Func<int, RunNumber, IReadOnlyList<string>?> rows) =>
        Enter(number, rows, isSetup: false);

    /// <summary>Begins the user's setup, which forgets all that was extracted. Its variables and rows follow
    /// from the number of the user, so they are the same each time.</summary>
    /// <returns>False if a file has no row for the user.</returns>
    public bool BeginSetup(RunNumber ofSetup, Func<int, RunNumber, IReadOnlyList<string>?> rows) =>
        Enter(ofSetup, rows, isSetup: true);

    /// <summary>Goes to the next step that is to be sent; false at the end of the run.</summary>
    public bool MoveNext()
    {
        if (!Advance()) return false;
        foreach (var (slot, missing) in Current.Needs)
            if (!_isExtracted[slot]) note?.Invoke(missing);
        return true;
    }

    /// <summary>Ends the run from outside; true if it had a further step to send.</summary>
    public bool Cut()
    {
        var hadStep = Advance();
        (_next, _left) = (program.Steps.Length, 0);
        return hadStep;
    }

    private bool Enter(RunNumber number, Func<int, RunNumber, IReadOnlyList<string>?> rows, bool isSetup)
    {
        (_number, _rng, _next, _left) = (number, null, isSetup ? 0 : program.SetupCount, 0);
        (IsInSetup, MissedThinking, HasMissedSteps) = (isSetup, null, false);
        Forget();
        if (program.User is { } user) _values[user] = Text(number.User + 1);
        if (program.Run is { } run) _values[run] = Text(number.OfUser + 1);
        if (isSetup) _setups++;
        var ofUser = isSetup ? Rng.Stream(program.Seed, "setup", n: (ulong)number.OfAll) : null;
        // Shared headers need values in the setup too, and those last for the setup only.
        var drawsAll = isSetup && program.Scenario.SharedHeaders.Count > 0;
        // A time is that of the run, also if the setup names it.
        foreach (var (slot, variable, lane, isPerUser) in program.Drawn)
            if (isPerUser == isSetup || drawsAll || variable.Source is VariableSource.Time)
                _values[slot] = Draw(variable, lane, isPerUser ? ofUser : null);
        for (var i = 0; i < _chosen.Length; i++) _chosen[i] = Choose(program.Choices[i]);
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
                // Only the runs use these rows up, so a setup always has one.
                var own = table.Data.Pick == RowPick.Random ? Random.Below(long.MaxValue) : number.OfAll;
                if ((rows(i, number with { OfAll = own }) ?? rows(i, default)) is { } row) Put(table, row);
            }
        }

        return true;
    }

    private void Put(ProgramTable table, IReadOnlyList<string> row)
    {
        for (var c = 0; c < table.Columns.Length; c++) _values[table.Columns[c].Slot] = row[c];
    }

    private void Forget()
    {
        if (program.SetupCount > 0 && !IsInSetup)
        {
            foreach (var slot in program.OfRun) (_values[slot], _isExtracted[slot]) = ("", false);
            return;
        }

        for (var slot = 0; slot < _values.Length; slot++) (_values[slot], _isExtracted[slot]) = ("", false);
    }

    private int Choose(IReadOnlyList<int> weights)
    {
        var (left, list) = (Random.Below(weights.Sum()), 0);
        while (left >= weights[list]) left -= weights[list++];
        return list;
    }

    private bool Advance()
    {
        while (_left > 0 || _next < StepsEnd)
        {
            if (_left > 0)
            {
                _left--;
            }
            else
            {
                Index = _next++;
                _left = Current.Step.Repeat - 1;
            }

            var holds = Holds(Current);
            if (holds == true) return true;
            if (holds is null)
                note?.Invoke($"step '{Current.Step.Name}' was skipped, because its 'if' needs a number and "
                    + "got another value");
            _left = 0;
        }

        return false;
    }

    /// <summary>Whether the current step waits for this message or event.</summary>
    public bool IsAwaited(in AnswerView message)
    {
        parts.Forget();
        return Current.Awaited?.Holds(message, parts, _values) == true;
    }

    /// <summary>Judges the answer to the current step, and takes values out of it.</summary>
    public StepVerdict Take(in AnswerView answer)
    {
        parts.Forget();
        var step = Current;
        var (failed, error) = (0UL, (string?)null);
        for (var i = 0; i < step.Checks.Length; i++)
        {
            if (step.Checks[i].Holds(answer, parts, _values)) continue;
            failed |= 1UL << i;
            error ??= $"check failed: {step.Checks[i].Name}";
        }

        error = ErrorOf(answer.Status) ?? error;
        if (error is not null) return End(new StepVerdict(error, failed));
        foreach (var extract in step.Extracts)
        {
            if (extract.Find(answer, parts, _values, extract.IsRandom ? Random : null) is not { } value)
                return End(new StepVerdict($"nothing found for {extract.Extract.Variable}", failed));
            (_values[extract.Slot], _isExtracted[extract.Slot]) = (value, true);
        }

        return new StepVerdict(null, failed);
    }

    /// <summary>The error of an answer to the current step with this status; null if it is expected.
    /// </summary>
    public string? ErrorOf(int status)
    {
        var expected = Current.Step.Request.Expect;
        if (expected.Count > 0) return expected.Contains(status) ? null : StatusErrors[status];
        if (status is >= 200 and < 400) return null;
        foreach (var check in Current.Checks)
            if (check.Wants(status)) return null;
        return StatusErrors[status];
    }

    /// <summary>What each rule of the current step made of the answer that it has just taken.</summary>
    public IReadOnlyList<RuleOutcome> Explain(in AnswerView answer, StepVerdict verdict)
    {
        var (step, rules) = (Current, new List<RuleOutcome>());
        if (ErrorOf(answer.Status) is not null)
            rules.Add(RuleOutcome.OfWrongStatus(step.Step.Request.Expect, answer.Status));
        for (var i = 0; i < step.Checks.Length; i++)
        {
            var holds = (verdict.FailedChecks & (1UL << i)) == 0;
            var (expected, actual) = holds ? ("", "") : step.Checks[i].Explain(answer, parts, _values);
            rules.Add(new RuleOutcome($"check {step.Checks[i].Name}", holds, expected, actual)
            {
                Source = (step.Step.Checks[i].Test as AnswerTest.Value)?.Source,
            });
        }

        foreach (var extract in step.Extracts)
            if (rules.TrueForAll(rule => rule.Holds)) rules.Add(extract.Explain(answer, parts, _values));
        return rules;
    }

    /// <summary>The current step got no answer: the run is over.</summary>
    public void Fail()
    {
        if (MissedThinking is null) End(default);
    }

    /// <summary>How long the user thinks after the current step.</summary>
    public Duration Think()
    {
        if (Current.Step.Think is not { } think) return Duration.Zero;
        return think.From == think.To ? think.From : Random.Between(think.From, think.To);
    }

    private static string Text(long number) => number.ToString(CultureInfo.InvariantCulture);

    // A user that repeats its setup keeps its values, but chooses and thinks anew.
    private Rng Random => _rng ??= IsInSetup
        ? Rng.Stream(Rng.Draw(program.Seed, "user", n: (ulong)_number.User), "setup", n: _setups)
        : Rng.Stream(program.Seed, "scenario", n: (ulong)_number.OfAll);

    private int StepsEnd => IsInSetup ? program.SetupCount : program.Steps.Length;

    private StepVerdict End(StepVerdict verdict)
    {
        var missed = Thinking(Current, _left);
        HasMissedSteps = _left > 0;
        foreach (var step in program.Steps.AsSpan()[Math.Min(_next, StepsEnd)..StepsEnd])
        {
            if (!IsChosen(step)) continue;
            missed = Duration.Shorter(missed + Thinking(step, step.Step.Repeat), PauseMax);
            HasMissedSteps = true;
        }

        (_next, _left, MissedThinking) = (program.Steps.Length, 0, missed);
        return verdict;
    }

    private bool IsChosen(ProgramStep step) =>
        step.Step.Branch is not { } branch || _chosen[branch.Choice] == branch.List;

    private bool? Holds(ProgramStep step) => step.Step.Condition is { } condition && IsChosen(step)
        ? condition.Holds(_valueOf ??= name => program.ValueOf(name, _values))
        : IsChosen(step);

    // Nobody knows what the answers would have been, so a step that depends on them counts once.
    private Duration Thinking(ProgramStep step, int times)
    {
        if (step.Step.Think is not { } think) return Duration.Zero;
        times = step.DependsOnAnswers ? Math.Min(times, 1) : Holds(step) == true ? times : 0;
        return (think.From + think.To) / 2 * times;
    }

    /// <param name="ofUser">Null for a value of this run or setup only.</param>
    private string Draw(VariableSpec variable, ValueLane? lane, Rng? ofUser) => variable.Source switch
    {
        { Fixed: { } value } => value,
        VariableSource.Secret or VariableSource.Given => "",
        VariableSource.Time time => time.At(Now),
        VariableSource.Random(var from, var to) => Text((ofUser ?? Random).Between(from, to)),
        VariableSource.OneOf(var values) => (ofUser ?? Random).Pick(values),
        VariableSource.Counter(var first) => Text(first + (lane?.NumberOf(_number.OfAll) ?? _number.OfAll)),
        _ => new Uuid((ofUser ?? Random).Next(), (ofUser ?? Random).Next()).ToString(),
    };
}

/// <summary>Which run it is. No two runs of a job have the same <paramref name="OfAll"/>.</summary>
/// <param name="User">The number of its user, unique in the job, from 0.</param>
/// <param name="OfUser">The number among the runs of its user, from 0.</param>
public readonly record struct RunNumber(long User, long OfUser, long OfAll)
{
    /// <summary>For the setup before a run of a user.</summary>
    public static RunNumber OfSetup(long user, long ofUser) => new(user, ofUser, user);
}

/// <param name="Error">Null if the step succeeded.</param>
/// <param name="FailedChecks">One bit for each check, the first one lowest.</param>
public readonly record struct StepVerdict(string? Error, ulong FailedChecks);
