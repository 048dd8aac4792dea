using Hyperscale.Det.Jobs.Scenarios.Bodies;
using Hyperscale.Det.Jobs.Scenarios.Formulas;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Jobs.Scenarios.Iterations;

/// <summary>Finds the next step of an iteration: by its choices, conditions, repeats and loops.</summary>
/// <remarks>After a failure only steps with <c>always</c> are left, and no loop that was under way has
/// another round, unless it only cleans up the items of a list.</remarks>
internal sealed class StepCursor(
    ScenarioProgram program, IterationValues values, IterationDraws draws, Func<IIterationMeter>? meter)
{
    // The innermost loop under way.
    private Round? _round;
    private int _next;
    private int _end;
    private long _sent;
    private int _skips;
    private bool _hasFailed;

    // Why the last condition could not be computed.
    private string? _unknown;

    // Repetitions of the current step that are still to come.
    private int _left;

    // It looks for no step outside of so many loops.
    private int _depthMin;

    public int Index { get; private set; }

    /// <summary>The innermost timed group around the step; null without one.</summary>
    public GroupPass? Group => _round?.Pass;

    /// <summary>Why a loop or an <c>if</c> has failed the last <see cref="Advance"/>, if one has.</summary>
    public string? Fault { get; private set; }

    /// <summary>Whether no step follows, not even one that may be skipped.</summary>
    public bool IsAtEnd => _left == 0 && _next >= _end && _round is null;

    /// <summary>Whether an <c>until</c> still waits for a response of this round.</summary>
    public bool IsPolling => _round?.Polls == true;

    // Without a request, only the number of the round can change what an if says.
    private bool MayHoldLater => program.Round is not null && !_hasFailed;

    private int RoundNumber => _round?.Number ?? 1;

    public void Begin(int first, int end) =>
        (_next, _end, _left, _round, _hasFailed) = (first, end, 0, null, false);

    public void Stop() => (_next, _left, _round) = (_end, 0, null);

    /// <summary>False at the end of the iteration, and with a <see cref="Fault"/>.</summary>
    public bool Advance()
    {
        (Fault, _skips) = (null, 0);
        values.RenewAllowance();
        while (Fault is null && (_left > 0 || (PassLoops() && _next < _end)))
        {
            if (_left == 0) _left = program.Steps[Index = _next++].Step.Repeat;
            _left--;
            var step = program.Steps[Index];
            values.PutNumber(program.Round, step.Step.Repeat > 1 ? step.Step.Repeat - _left : RoundNumber);
            draws.Renew(step.Renewed);
            var holds = _hasFailed && !CleansUp(step) ? false : Holds(step);
            if (holds == true && _hasFailed && HasGapInUrl(step))
            {
                meter?.Invoke().Tell(
                    $"step '{step.Step.Name}' did not clean up, because its URL had an empty value");
            }
            else if (holds == true)
            {
                _sent++;
                return true;
            }

            if (holds is null && IsFailedBy($"'{step.Step.Name}'", "step "))
            {
                TakeBack();
                return false;
            }

            if (!MayHoldLater) _left = 0;
            CountSkip();
        }

        return false;
    }

    /// <summary>Like <see cref="Advance"/>, but false at the end of the parallel group that it is in. What
    /// follows that group can depend on its responses.</summary>
    public bool AdvanceInParallel()
    {
        for (var round = _round; round is not null; round = round.Outer)
            if (round.Loop.Spec.Parallel) _depthMin = round.Depth;
        var hasStep = Advance();
        _depthMin = 0;
        return hasStep;
    }

    /// <summary>The step that it has just found is not sent after all.</summary>
    public void TakeBack() => _left++;

    /// <returns>The think times of the steps that the iteration misses, and whether there are any.</returns>
    public (Duration Thinking, bool HasSteps) Fail()
    {
        var (missed, hasSteps) = (Thinking(program.Steps[Index], _left), _left > 0);
        foreach (var step in program.Steps.AsSpan()[_next.._end])
        {
            if (!IsChosen(step) || CleansUp(step)) continue;
            missed = Duration.Shorter(missed + Thinking(step, step.Step.Repeat), ThinkTime.Longest);
            hasSteps = true;
        }

        (_hasFailed, _left) = (true, 0);
        for (var round = _round; round is not null; round = round.Outer)
            round.IsLast = round.Items is null || !round.Loop.OnlyCleansUp;
        if (!program.CleansUp) Stop();
        return (missed, hasSteps);
    }

    /// <summary>An <c>if</c> is neither true nor false. An iteration fails only once.
    /// </summary>
    private bool IsFailedBy(string name, string kind = "")
    {
        var why =
            _unknown is null ? "needs a number and got another value" : $"cannot be computed: {_unknown}";
        if (_hasFailed)
        {
            meter?.Invoke().Tell($"{kind}{name} was skipped, because its 'if' {why}");
            return false;
        }

        Fault = $"the 'if' of {name} {why}";
        return true;
    }

    // No other user of the loop runs meanwhile.
    private void CountSkip()
    {
        if (++_skips > JobLimits.SkipsMax) Fault = "'if' has skipped more than a million steps in a row";
    }

    private bool CleansUp(ProgramStep step) =>
        step.Step.Always && step.Needs.All(need => !need.IsSent || values.IsExtracted[need.Slot]);

    // With an empty id, a DELETE could hit a whole collection.
    private bool HasGapInUrl(ProgramStep step) =>
        values.Compute(step.Sent.AtOnce) is null && step.Request.Url.Parts.Any(part =>
            part.Slot >= 0 && values.All[part.Slot] == "" && !step.Sent.FromBody.Contains(part.Slot));

    private bool PassLoops()
    {
        while (program.HasLoops && Fault is null)
        {
            var depth = _round?.Depth ?? 0;
            if (depth < _depthMin) return false;
            if (_round?.Loop.End == _next) EndRound(_round);
            else if (_next < _end && program.Steps[_next].Loops.Length > depth)
                Enter(program.Steps[_next].Loops[depth]);
            else break;
        }

        return Fault is null;
    }

    private void Enter(ProgramLoop loop)
    {
        (Index, _next) = (loop.Start, loop.End);
        if (!IsChosen(program.Steps[Index])) return;
        values.PutNumber(program.Round, RoundNumber);
        var items = loop.Spec.ForEach is { } list ? ItemsOf(list, loop.Spec.MaxRounds) : null;
        // The failure that kept the list from being made is counted already.
        if (_hasFailed && !program.Steps[loop.Start..loop.End].Any(CleansUp)) (Fault, items) = (null, []);
        if (items is []) return;

        var pass =
            loop.Row is { } row ? new GroupPass(row, Group) { OnlyCleansUp = loop.OnlyCleansUp } : Group;
        BeginRound(_round = new Round(loop, items, _round, pass));
    }

    private List<FoundValue> ItemsOf(TextTemplate list, int most)
    {
        var text = values.Fill(list, out var fault);
        var items = text == "" ? [] : ValueParts.ItemsOf(text);
        Fault = fault is not null ? $"forEach: {fault}"
            : items is null ? "forEach got no list"
            : items.Count > most ? $"forEach got more than {most} items; raise maxRounds"
            : null;
        return Fault is null ? items! : [];
    }

    private void BeginRound(Round round)
    {
        var loop = round.Loop;
        if (round.Items is { } items) values.Put(loop.Item, ValueParts.Of(items[round.Count]).Typed);
        (_next, round.SentBefore) = (loop.Start, _sent);
        round.Count++;
        values.PutNumber(program.Round, round.Number);
        draws.Renew(loop.Renewed);
        for (var i = 0; i < loop.Own.Length; i++)
        {
            if (values.IsExtracted[loop.Own[i]]) round.Earlier[i] = values.All.Typed[loop.Own[i]];
            values.Put(loop.Own[i], "");
        }

        var holds = loop.Spec.Condition is { } condition ? Holds(condition) : true;
        if (holds == true) return;
        (Index, _next) = (loop.Start, loop.End);
        CountSkip();
        round.IsLast |= loop.Spec.Repeat is not null && !MayHoldLater;
        if (holds is null) IsFailedBy($"the group of '{program.Steps[Index].Step.Name}'");
    }

    private void EndRound(Round round)
    {
        var loop = round.Loop;
        // Its until, and the steps after the loop, get the newest value of any round.
        for (var i = 0; i < loop.Own.Length; i++)
            if (!values.IsExtracted[loop.Own[i]] && round.Earlier[i] is { } value)
                values.Put(loop.Own[i], value, isExtracted: true);
        values.PutNumber(program.Round, round.Number);
        var goesOn = !round.IsLast && (loop.Spec.Until is null
            ? round.Count < (round.Items?.Count ?? loop.Spec.RoundsMax)
            : PollsAgain(round));
        if (goesOn)
        {
            BeginRound(round);
            return;
        }

        _round = round.Outer;
        if (round.Pass != Group) round.Pass?.IsOver = true;
    }

    private bool PollsAgain(Round round)
    {
        var loop = round.Loop;
        // After a round without a request, nothing would ever change.
        if (_sent == round.SentBefore)
        {
            if (round.Count > 1) Fault = "until did not hold, and 'if' left out the steps of the next round";
            return false;
        }

        if (Holds(loop.Spec.Until!, isStrict: true) == true)
        {
            for (var i = loop.Start; i < loop.End && loop.IsOutermostPoll; i++) meter?.Invoke().UntilHeld(i);
            return false;
        }

        if (round.Count < loop.Spec.MaxRounds) return true;
        Fault = $"until did not hold after round {round.Count}{(_unknown is null ? "" : $": {_unknown}")}";
        return false;
    }

    private bool IsChosen(ProgramStep step) =>
        step.Step.Branch is not { } branch || draws.Chosen[branch.Choice] == branch.List;

    private bool? Holds(ProgramStep step) =>
        step.Step.Condition is { } condition && IsChosen(step) ? Holds(condition) : IsChosen(step);

    private bool? Holds(StepCondition condition, bool isStrict = false) =>
        values.Holds(condition, isStrict, out _unknown);

    // Nobody knows what the responses would have been, so a step that depends on them counts once.
    private Duration Thinking(ProgramStep step, int times)
    {
        if (step.Step.Think is not { } think) return Duration.Zero;
        times = step.DependsOnResponses ? Math.Min(times, 1) : Holds(step) == true ? times : 0;
        return think.Mean * times;
    }

    /// <param name="Items">Null without <c>forEach</c>.</param>
    private sealed record Round(ProgramLoop Loop, List<FoundValue>? Items, Round? Outer, GroupPass? Pass)
    {
        public int Depth => 1 + (Outer?.Depth ?? 0);

        public bool Polls => (Loop.Spec.Until is not null && !IsLast) || Outer?.Polls == true;

        public int Count { get; set; }

        public long SentBefore { get; set; }

        public int Number => Loop.Spec.HasRounds ? Count : Outer?.Number ?? 1;

        /// <summary>What earlier rounds have extracted of the loop's own values.</summary>
        public TypedValue?[] Earlier { get; } = new TypedValue?[Loop.Own.Length];

        public bool IsLast { get; set; }
    }
}
