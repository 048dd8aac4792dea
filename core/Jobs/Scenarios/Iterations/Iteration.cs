using System.Collections.Immutable;
using System.Globalization;
using Hyperscale.Det.Jobs.Scenarios.Bodies;
using Hyperscale.Det.Jobs.Scenarios.Formulas;
using Hyperscale.Det.Jobs.Scenarios.Http;
using Hyperscale.Det.Jobs.Scenarios.Pages;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Jobs.Scenarios.Iterations;

/// <summary>One user's way through the steps: which comes next, and the values on the way.</summary>
/// <remarks>Each iteration begins as a new visitor, but with the values of the user's setup. It ends after
/// its last step, or when a step fails.</remarks>
public sealed partial class Iteration
{
    private const string Computable = "a value that can be computed";

    // By status, which has three digits. So a target that fails costs no memory either.
    private static readonly ImmutableArray<string> StatusErrors =
        [.. Enumerable.Range(0, 1000).Select(status => $"status {Text(status)}")];

    private readonly ScenarioProgram _program;
    private readonly ResponseParts _parts;
    private readonly Func<IIterationMeter>? _meter;
    private readonly IterationValues _known;
    private readonly StepCursor _cursor;
    private readonly IterationDraws _draws;
    private readonly SlotValues _values;

    // Null until a step keeps its page.
    private LastPage? _page;
    private ClickedRequest? _nextClick;

    // What a value has said about the think time of the current step.
    private Duration _pause;

    // Whether a step follows; null unless the cursor has looked for it already.
    private bool? _hasNext;
    private SlotValues? _judged;

    // Why the step that the cursor has found cannot be sent.
    private string? _nextFault;

    /// <param name="meter">Gives the one that counts just now.</param>
    public Iteration(ScenarioProgram program, ResponseParts parts, Func<IIterationMeter>? meter = null)
    {
        (_program, _parts, _meter, _known) = (program, parts, meter, new IterationValues(program));
        _draws = new IterationDraws(program, _known);
        (_cursor, _values) = (new StepCursor(program, _known, _draws, meter), _known.All);
    }

    /// <summary>Why the current step cannot be sent; null if it can.</summary>
    public string? Fault { get; private set; }

    /// <summary>By number; valid until the next iteration.</summary>
    public IReadOnlyList<string> Values => _values;

    /// <summary>As the current step left them. The search for the next one may have changed them.</summary>
    internal SlotValues Judged => _judged ?? _values;

    /// <summary>For variables and think times with a date.</summary>
    public Func<WallTime> Clock { get; set; } = () => default;

    /// <summary>Null unless the iteration is traced. A setup never is.</summary>
    public IterationTrace? Trace { get; private set; }

    public ProgramStep Current => _program.Steps[Index];

    /// <summary>The number of the current step, or of the last one after the end.</summary>
    public int Index { get; private set; }

    /// <summary>The think times of the steps that a failure has kept the user from; null unless the iteration
    /// has failed.</summary>
    public Duration? MissedThinking { get; private set; }

    /// <summary>Whether the current step has failed.</summary>
    public bool HasStepFailed { get; private set; }

    /// <summary>Whether the iteration has failed before its last step, or before the last repeat of
    /// it.</summary>
    public bool HasMissedSteps { get; private set; }

    /// <summary>Whether a response with a status of 200 to 299 can fail the current step.</summary>
    public bool HasRules => Current.HasRules || _program.LooksAhead;

    /// <summary>Whether the steps are those of the user's setup.</summary>
    public bool IsInSetup { get; private set; }

    /// <summary>Whether no step follows the current one, not even one that may be skipped.</summary>
    public bool IsAtEnd => !_hasNext ?? _cursor.IsAtEnd;

    /// <summary>Whether the target has said how long the user waits after the current step.</summary>
    public bool ThinksAsTold => !Current.Pauses.IsEmpty && Current.Pauses.Any(at => !_known.IsDefault[at]);

    /// <inheritdoc cref="StepCursor.IsPolling"/>
    public bool IsPolling => _cursor.IsPolling;

    /// <summary>Null unless the current step clicks.</summary>
    public ClickedRequest? Click { get; private set; }

    /// <summary>Null unless it keeps a page for a later click.</summary>
    public PageUrl? Page => _page?.Url;

    /// <summary>The innermost timed group around the current step; null without one.</summary>
    internal GroupPass? Group { get; private set; }

    /// <summary>Whether the step that it has found clicks to a host that the job does not name.</summary>
    /// <remarks>That is always an error. After parallel steps or a WebSocket, no response can fail for it, so
    /// it counts as a failed request of its own.</remarks>
    internal bool HasForbiddenClick => _nextClick is { IsForbidden: true };

    private LastPage OpenPage => _page ??= new LastPage(_parts, _program.Hosts);

    /// <summary>Begins an iteration.</summary>
    /// <returns>False if a file has no row left for it: then there is no iteration.</returns>
    public bool Begin(IterationNumber number, RowSource rows) => Enter(number, rows, isSetup: false);

    /// <summary>Begins the user's setup, which forgets all that was extracted. Its variables and rows follow
    /// from the number of the user, so they are the same each time.</summary>
    /// <returns>False if a file has no row for the user.</returns>
    public bool BeginSetup(IterationNumber ofSetup, RowSource rows) => Enter(ofSetup, rows, isSetup: true);

    /// <summary>Goes to the next step that is to be sent; false at the end of the iteration.</summary>
    public bool MoveNext() => MoveOn(Advance());

    /// <summary>Computes what follows from the body of the current request; returns why it cannot.</summary>
    public string? TakeBody(byte[] body)
    {
        _known.ComputeEach(Current.Judging.FromBody, body);
        return _known.Compute(Current.Sent.FromBody, body) ?? Current.CheckLength(_values);
    }

    /// <summary>Ends the iteration from outside; true if it had a further step to send.</summary>
    public bool Cut()
    {
        // Without the response, an until could hold by mistake.
        var hadStep = (_hasNext is null && _cursor.IsPolling) || Advance();
        _cursor.Stop();
        return hadStep;
    }

    private bool MoveOn(bool hasStep)
    {
        if (!hasStep && _cursor.Fault is null) return false;
        (Click, Group, HasStepFailed) = (_nextClick, _cursor.Group, false);
        (Index, _judged, Fault) = (_cursor.Index, null, _cursor.Fault ?? _nextFault);
        _known.ComputeEach(Current.Judging.AtOnce);
        Fault ??= Current.CheckLength(_values);
        if (Fault is null) NoteOddValues();
        return true;
    }

    private bool Enter(IterationNumber number, RowSource rows, bool isSetup)
    {
        (_hasNext, Group, _nextClick) = (null, null, null);
        _page?.Close();
        if (isSetup) _cursor.Begin(0, _program.SetupCount);
        else _cursor.Begin(_program.SetupCount, _program.Steps.Length);
        (IsInSetup, MissedThinking, HasMissedSteps) = (isSetup, null, false);
        Trace = isSetup ? null : IterationTrace.Of(_program, number.OfAll, Clock());
        return _draws.Begin(number, rows, isSetup, Clock());
    }

    private bool Advance()
    {
        (var hasNext, _hasNext) = (_hasNext, null);
        return hasNext ?? (_cursor.Advance() && Prepare());
    }

    /// <summary>Computes the request of the step that the cursor has found.</summary>
    /// <returns>True.</returns>
    private bool Prepare()
    {
        var step = _program.Steps[_cursor.Index];
        (_nextFault, _nextClick) = (_known.Compute(step.Sent.AtOnce), null);
        if (_nextFault is not null || step.Request.Click is not { } selector) return true;

        _nextClick = OpenPage.Click(step, selector, _values, out var fault);
        if (_nextClick is null) _nextFault = $"click: {fault}";
        else if (_nextClick.IsForbidden) _nextFault = $"click: {NamedHosts.Refuse(_nextClick.Url)}";
        return true;
    }

    private void NoteOddValues()
    {
        // A preview extracts nothing.
        var isNoted = _program.Scenario.StandInValue is not null;
        foreach (var (slot, _, missing) in Current.Needs)
        {
            if (_known.IsExtracted[slot]) continue;
            _meter?.Invoke().Tell(missing);
            isNoted = true;
        }

        if (Click?.UnknownField is { } field)
            _meter?.Invoke()
                .Tell($"step '{Current.Step.Name}' sent the field '{field}', which its form lacks");
        foreach (var slot in Current.Segments)
            if (!isNoted && _values[slot] == "")
                _meter?.Invoke().Tell($"step '{Current.Step.Name}' had an empty value in its URL's path");
        foreach (var slot in Current.Unquoted)
            if (_values.Typed[slot] is (var text, ValueKind.Quoted) && JsonValues.AsJson(text)[0] != '"')
                _meter?.Invoke().Tell($"step '{Current.Step.Name}' sent a string without quotes in its body; "
                    + $"to keep its type, write ${{json({_program.At(slot).Name})}}");
    }

    // What a response makes impossible is an error of its request, so that thresholds see it.
    private string? LookAhead()
    {
        _judged = _values.Copy();
        _hasNext = Advance();
        var next = _program.Steps[_cursor.Index];
        if (_hasNext == false || _nextFault is null || !next.ComputesFromResponses) return _cursor.Fault;
        _cursor.TakeBack();
        return $"cannot send '{next.Step.Name}': {_nextFault}";
    }

    /// <summary>Whether the current step waits for this message or event.</summary>
    public bool IsAwaited(in ResponseView message)
    {
        _parts.Forget();
        return Current.Awaited?.Holds(message, _parts, _values) == true && _parts.TakeOverdue() is null;
    }

    /// <summary>Judges the response to the current step, and takes values out of it.</summary>
    /// <param name="isSound">False if the step fails whatever its rules say.</param>
    public StepVerdict Take(in ResponseView response, bool isSound = true)
    {
        _parts.Forget();
        var step = Current;
        _known.PutNumber(_program.Status, response.Status);
        var (failed, error, soft) = (0UL, (string?)null, (string?)null);
        for (var i = 0; i < step.Checks.Length; i++)
        {
            var check = step.Checks[i];
            var fault = _known.FaultIn(check.Computed);
            var holds = fault is null && check.Holds(response, _parts, _values);
            fault ??= _parts.TakeOverdue();
            if (holds && fault is null) continue;
            failed |= 1UL << i;
            if (!check.IsSoft) error ??= $"check failed: {check.Name}{Because(fault)}";
            else _meter?.Invoke().Tell(
                $"soft check '{check.Name}' of step '{step.Step.Name}' failed{Because(fault)}");
            if (check.IsSoft) soft ??= check.SoftError;
        }

        error = ErrorOf(response.Status) ?? error;
        foreach (var extract in step.Extracts)
        {
            // A step that fails may have made something, and a later step needs its id to clean up.
            if (error is not null && !(_program.CleansUp && _program.OfRun.Contains(extract.Slot))) continue;
            var fault = _known.FaultIn(extract.Computed);
            var found = fault is null
                ? extract.Find(
                    response, _parts, _values, extract.IsRandom ? _draws.Random : null,
                    out _known.IsDefault[extract.Slot])
                : null;
            fault ??= _parts.TakeOverdue();
            if (fault is null && found is { } value) _known.Put(extract.Slot, value, isExtracted: true);
            else error ??= $"nothing found for {extract.Extract.Variable}{Because(fault)}";
        }

        if (ReadPause() is { } unread) error ??= unread;
        if (step.KeepsPage) OpenPage.Take(response, step);
        if (error is null && isSound && _program.LooksAhead) error = LookAhead();
        _page?.EndResponse();
        if (error is not null || !isSound) SkipToCleanUp();
        return new StepVerdict(error, failed, soft);
    }

    internal static string NameStatus(int status) => StatusErrors[status];

    /// <summary>The error of a response to the current step with this status; null if it is expected.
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

    /// <summary>What each rule of the current step made of the response that it has just taken.</summary>
    public IReadOnlyList<RuleOutcome> Explain(in ResponseView response, StepVerdict verdict)
    {
        var (step, rules) = (Current, new List<RuleOutcome>());
        if (ErrorOf(response.Status) is not null)
            rules.Add(RuleOutcome.OfWrongStatus(step.Step.Request.Expect, response.Status));
        for (var i = 0; i < step.Checks.Length; i++)
        {
            var (check, holds) = (step.Checks[i], (verdict.FailedChecks & (1UL << i)) == 0);
            var (expected, actual) = holds ? ("", "")
                : _known.FaultIn(check.Computed) is { } fault ? (Computable, fault)
                : check.Explain(response, _parts, Judged);
            actual = _parts.TakeOverdue() ?? actual;
            rules.Add(new RuleOutcome($"check {check.Name}", holds, expected, actual)
            {
                IsSoft = check.IsSoft,
                Source = (step.Step.Checks[i].Test as ResponseTest.Value)?.Source,
            });
        }

        foreach (var extract in step.Extracts)
            if (verdict.Error is null || rules.TrueForAll(rule => rule.Holds))
                rules.Add(_known.FaultIn(extract.Computed) is { } fault
                    ? new RuleOutcome($"extract {extract.Extract.Variable}", Holds: false, Computable, fault)
                    : extract.Explain(response, _parts, Judged));
        return rules;
    }

    /// <summary>The current step has failed without a response.</summary>
    public void Fail()
    {
        _known.PutNumber(_program.Status, 0);
        _ = ReadPause();
        SkipToCleanUp();
    }

    /// <returns>Why the step's think time is not known; null if it is.</returns>
    private string? ReadPause()
    {
        if (Current.Step.Think?.Value is not { } value) return null;
        var pause = ThinkTime.Read(_known.Fill(value, out var fault), Clock());
        _pause = pause ?? Duration.Zero;
        if (_program.Scenario.StandInValue is not null || (fault is null && pause is not null)) return null;
        return $"think: {fault ?? "its value is not seconds, a duration or an HTTP date"}";
    }

    private void SkipToCleanUp()
    {
        (var missed, _hasNext, HasStepFailed) = (_cursor.Fail(), null, true);
        if (MissedThinking is null) (MissedThinking, HasMissedSteps) = missed;
    }

    /// <summary>How long the user thinks after the current step.</summary>
    public Duration Think()
    {
        if (Current.Step.Think is not { } think) return Duration.Zero;
        if (think.Value is not null) return _pause;
        return think.From == think.To ? think.From : _draws.Random.Between(think.From, think.To);
    }

    private static string Because(string? fault) => fault is null ? "" : $": {fault}";

    private static string Text(long number) => number.ToString(CultureInfo.InvariantCulture);
}

/// <summary>Which iteration it is. No two iterations of a job have the same
/// <paramref name="OfAll"/>.</summary>
/// <param name="User">The number of its user, unique in the job, from 0.</param>
/// <param name="OfUser">The number among the iterations of its user, from 0.</param>
public readonly record struct IterationNumber(long User, long OfUser, long OfAll)
{
    /// <summary>For the setup before an iteration of a user.</summary>
    public static IterationNumber OfSetup(long user, long ofUser) => new(user, ofUser, user);
}

/// <param name="Error">Null if the step succeeded.</param>
/// <param name="FailedChecks">One bit for each check, the first one lowest.</param>
/// <param name="SoftError">Names the first soft check that failed.</param>
public readonly record struct StepVerdict(string? Error, ulong FailedChecks, string? SoftError = null)
{
    public string? Failure => Error ?? SoftError;
}
