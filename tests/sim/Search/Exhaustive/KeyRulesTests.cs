using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Sim.Search.Exhaustive;

namespace Hyperscale.Det.Tests.Sim.Search.Exhaustive;

/// <summary>Each rule about the key notices what breaks it.</summary>
public sealed class KeyRulesTests
{
    private static readonly JobId Job = new(0, 2);
    private static readonly JobId Other = new(0, 4);

    [Fact]
    public void No_ledger_command_or_answer_may_name_a_second_job()
    {
        var rules = default(KeyRules);
        Assert.Null(rules.CheckLedger(GateWith(Job, isKeyCommitted: true)));

        Assert.NotNull(rules.CheckLedger(GateWith(Other, isKeyCommitted: true)));
        Assert.NotNull(rules.CheckCommand(new Message.StartSlot(new SlotKey(Other, 0, 1), Fence: 1)));
        Assert.NotNull(rules.CheckAnswer(new ClientResponse.Accepted(Other)));
    }

    [Fact]
    public void Only_one_submission_made_the_job()
    {
        var rules = default(KeyRules);
        Assert.Null(rules.CheckLedger(GateWith(Job, isKeyCommitted: true)));

        Assert.Null(rules.CheckAnswer(new ClientResponse.Accepted(Job)));
        Assert.Null(rules.CheckAnswer(new ClientResponse.Accepted(Job, WasDuplicate: true)));
        Assert.NotNull(rules.CheckAnswer(new ClientResponse.Accepted(Job)));
    }

    [Fact]
    public void A_pending_key_is_neither_accepted_nor_refused()
    {
        var rules = default(KeyRules);
        Assert.Null(rules.CheckLedger(GateWith(Job, isKeyCommitted: false)));

        Assert.NotNull(rules.CheckAnswer(new ClientResponse.Accepted(Job)));
        Assert.NotNull(rules.CheckAnswer(new ClientResponse.KeyExpired(Job)));
    }

    private static GateFacts GateWith(JobId job, bool isKeyCommitted) =>
        new(new DiskLog(1, []), Unsynced: 0, LedView: 1, [job], isKeyCommitted);
}
