using System.Globalization;

[assembly: AssemblyFixture(typeof(Hyperscale.Det.Tests.Tla.ModelChecker))]

namespace Hyperscale.Det.Tests.Tla;

/// <summary>Every invariant holds in every configuration, and breaks with a rule that it is to
/// notice.</summary>
public sealed class SpecificationTests
{
    private const string Vsr = "PerJobVsr";
    private const string Keys = "Idempotency";
    private const string Budget = "RetryBudget";
    private const string Effort = "BestEffort";
    private const string Total = "TotalLoad";
    private const string Crash = "PerJobVsr-crash.cfg";
    private const string Exit = "PerJobVsr-exit.cfg";
    private const string Transfer = "PerJobVsr-transfer.cfg";
    private const string Loss = "PerJobVsr-loss.cfg";
    private const string Five = "PerJobVsr-five.cfg";
    private const string Move = "Idempotency-move.cfg";
    private const string Again = "Idempotency-again.cfg";
    private const string Last = "RetryBudget-budget.cfg";
    private const string Cap = "RetryBudget-cap.cfg";
    private const string Grant = "RetryBudget-grant.cfg";
    private const string Race = "BestEffort-race.cfg";
    private const string Late = "BestEffort-late.cfg";
    private const string Part = "TotalLoad-move.cfg";

    /// <summary>Configuration and states; tla/README.md has the same table.</summary>
    public static TheoryData<string, string, int> Configurations => new()
    {
        { Vsr, Crash, 6_982 },
        { Vsr, Exit, 4_895 },
        { Vsr, Transfer, 3_488 },
        { Vsr, Loss, 13_733 },
        { Vsr, Five, 903 },
        { Keys, Move, 9_532 },
        { Keys, Again, 10_103 },
        { Budget, Last, 1_906 },
        { Budget, Cap, 953 },
        { Budget, Grant, 4_728 },
        { Effort, Race, 7_984 },
        { Effort, Late, 13_443 },
        { Total, Part, 1_230 },
    };

    /// <summary>Module, configuration, the broken rule, the invariant that notices, and constants that make
    /// the way there short.</summary>
    public static TheoryData<string, string, string, string, string> Bugs => new()
    {
        Slow(Vsr, Crash, "LongestLogWins", "CommittedSurvives", "MaxCrashes=0 MaxView=2"),
        { Vsr, Crash, "AckOverGap", "AckedIsWritten", "MaxCrashes=0 MaxOps=2" },
        { Vsr, Crash, "AckBeforeDisk", "AckedIsWritten", "" },
        { Vsr, Crash, "OwnVoteBeforeDisk", "CommittedSurvives", "" },
        { Vsr, Crash, "ResumesView", "OneLogPerView", "" },
        Slow(Vsr, Crash, "ResumesView", "Agreement", ""),
        { Vsr, Crash, "PrepareBeforeView", "ViewsKept", "" },
        { Vsr, Crash, "BeginsAgain", "CommittedSurvives", "" },
        { Vsr, Exit, "LeavesAlone", "LeftByQuorum", "" },
        { Vsr, Exit, "LeadsAtOnce", "LeaderKnowsAll", "AskExit=FALSE" },
        { Vsr, Exit, "ViewWithoutQuorum", "CommittedSurvives", "AskExit=FALSE" },
        { Vsr, Transfer, "OldLogCutsOff", "AckedIsWritten", "" },
        { Vsr, Transfer, "CutsOffFirst", "AckedIsWritten", "MayFallBehind=FALSE" },
        { Vsr, Transfer, "LastNormalTooEarly", "CommittedSurvives", "MayFallBehind=FALSE" },
        Slow(Vsr, Loss, "OldLifeCounts", "CommittedSurvives", ""),
        { Vsr, Loss, "OldLogInNewLife", "CommittedSurvives", "" },
        { Vsr, Loss, "EmptyDiskStarts", "ViewsKept", "" },
        { Vsr, Loss, "LifeToldOnce", "ViewsKept", "" },
        { Vsr, Loss, "RecoversFromAnyone", "CommittedSurvives", "" },
        { Vsr, Five, "VoteTellsNoLives", "CommittedSurvives", "" },
        Slow(Vsr, Five, "AnswerTellsNoLives", "CommittedSurvives", "MaxLosses=2 Losers={2,3}"),
        { Keys, Again, "OnlyGateMemory", "OneJobPerKey", "" },
        { Keys, Again, "NoTombstone", "OneAnswer", "MaxView=0 MaxInFlight=1" },
        { Keys, Again, "WithdrawsWhatStarts", "AnswerIsCommitted", "" },
        { Keys, Again, "AnswersTooEarly", "AnswerIsCommitted", "" },
        { Keys, Again, "ExpiresWhatLives", "KeyOutlivesJob", "" },
        { Keys, Move, "AnyPayload", "AnswerFitsPayload", "Payloads={\"p\",\"q\"}" },
        { Keys, Move, "SilenceReleases", "OneStart", "MaxView=0 MaxInFlight=1" },
        { Keys, Move, "RefusalForgotten", "OneStart", "MaxView=0 MaxInFlight=1" },
        { Keys, Move, "StartsTooEarly", "StartIsCommitted", "" },
        { Keys, Move, "TwoAtOnce", "StartIsCommitted", "" },
        { Keys, Move, "FenceIgnored", "FenceKept", "" },
    };

    /// <summary>The same, of what is built on replicated ledgers for jobs that fail.</summary>
    public static TheoryData<string, string, string, string, string> ReliabilityBugs => new()
    {
        { Budget, Last, "BudgetForgotten", "TotalKept", "Cap=2" },
        { Budget, Cap, "CapInEachSlot", "CapKept", "" },
        { Budget, Last, "AnswersTooEarly", "CountedFirst", "" },
        { Budget, Last, "AnswersTooEarly", "OneAnswer", "" },
        { Budget, Last, "CountsAgain", "CountedOnce", "Total=2 Cap=2" },
        { Budget, Grant, "GrantsAgain", "RepeatsTakeOne", "Workflows={1} Total=2 Cap=2" },
        { Budget, Grant, "DispatchesTooEarly", "GrantedFirst", "" },
        { Budget, Grant, "FreeRetry", "AttemptsKept", "Workflows={1}" },
        { Effort, Late, "DeadlineFirst", "ReasonsInOrder", "" },
        { Effort, Late, "WaitsForNobody", "ReasonsInOrder", "" },
        { Effort, Late, "WaitsInVain", "ReasonsInOrder", "" },
        { Effort, Race, "DeadlineSucceeds", "SuccessIsEnough", "" },
        { Effort, Late, "ForgivesJudged", "SuccessIsEnough", "" },
        { Effort, Race, "ReportsAgain", "OutcomeOnce", "" },
        { Effort, Race, "LateCounts", "LateAsAgreed", "" },
        { Effort, Late, "LateDecides", "OneCompletion", "" },
        { Effort, Race, "CancelsWhatEnded", "OneCompletion", "" },
        { Effort, Race, "CancelForgotten", "CancelWins", "" },
        { Effort, Race, "CompletesApart", "CompletesAtOnce", "" },
        { Effort, Race, "TellsTooEarly", "ToldIsCommitted", "" },
        { Effort, Race, "StopsTooEarly", "StopsUnwanted", "" },
        { Effort, Race, "DeadlineTooEarly", "DeadlineIsPast", "" },
        { Total, Part, "GivesUpEarly", "WithinTotal", "" },
        { Total, Part, "TermFromAnswer", "WithinTotal", "" },
        { Total, Part, "ConfirmsWhatLeaves", "WithinTotal", "" },
        { Total, Part, "NewLeaderDoesNotWait", "WithinTotal", "" },
        { Total, Part, "ConfirmsBeforeSaving", "ValuesOnce", "" },
        { Total, Part, "LateNumbersAdd", "LateOnce", "" },
    };

    // Takes ten seconds and more, so it runs only when asked for.
    private static TheoryDataRow<string, string, string, string, string> Slow(
        string module, string config, string bug, string invariant, string constants) =>
        new(module, config, bug, invariant, constants) { Explicit = true };

    [Theory]
    [MemberData(nameof(Bugs))]
    [MemberData(nameof(ReliabilityBugs))]
    public async Task A_broken_rule_is_noticed(
        string module, string config, string bug, string invariant, string constants)
    {
        string[] smaller = [.. constants.Split(' ', StringSplitOptions.RemoveEmptyEntries)];
        var result = await ModelChecker.Check(
            module, config, [$"Bug=\"{bug}\"", .. smaller, "--only", invariant]);

        Assert.Equal(invariant, result.Violated);
    }

    [Theory]
    [InlineData(Vsr)]
    [InlineData(Keys)]
    [InlineData(Budget)]
    [InlineData(Effort)]
    [InlineData(Total)]
    public void Every_invariant_is_broken_by_a_rule_and_every_rule_breaks_one(string module)
    {
        var rows = Bugs.Concat(ReliabilityBugs)
            .Where(row => row.Data.Item1 == module).Select(row => row.Data).ToList();

        Assert.Equal(Specifications.BugsOf(module), rows.Select(row => row.Item3).Distinct().Order());
        foreach (var config in Specifications.ConfigsOf(module))
            Assert.Equal(
                Specifications.InvariantsOf(config).Order(),
                rows.Select(row => row.Item4).Distinct().Order());
    }

    [Fact]
    public void Every_configuration_is_checked_here_or_left_to_a_faster_checker()
    {
        var modules = new[] { Vsr, Keys, Budget, Effort, Total };
        var known = Configurations.Select(row => row.Data.Item2)
            .Concat(modules.Select(module => module + "-large.cfg"));

        Assert.Equal(known.Order(), modules.SelectMany(Specifications.ConfigsOf).Order());
    }

    [Fact]
    public void The_readme_has_the_state_counts()
    {
        var readme = Specifications.Read("README.md");

        Assert.All(Configurations, row => Assert.Matches(
            $@"\| `{row.Data.Item2}` \|.*\| {row.Data.Item3.ToString("N0", CultureInfo.InvariantCulture)} \|",
            readme));
    }

    [Fact]
    public async Task A_constant_or_invariant_that_does_not_exist_is_an_error()
    {
        var constant = await Record.ExceptionAsync(() => ModelChecker.Check(Vsr, Crash, "Bugs=1"));
        var invariant = await Record.ExceptionAsync(
            () => ModelChecker.Check(Vsr, Crash, "--only", "Nothing"));

        Assert.Contains("no constant 'Bugs'", constant!.Message, StringComparison.Ordinal);
        Assert.Contains("no invariant 'Nothing'", invariant!.Message, StringComparison.Ordinal);
    }
}
