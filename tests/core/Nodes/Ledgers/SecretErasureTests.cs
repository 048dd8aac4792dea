using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;
using Hyperscale.Det.Nodes.Ledgers.Manager;
using Hyperscale.Det.Tests.Core.Jobs.JobFile;
using Hyperscale.Det.Tests.Core.Nodes.Ledgers.Gate;

namespace Hyperscale.Det.Tests.Core.Nodes.Ledgers;

public sealed class SecretErasureTests
{
    private static readonly JobSpec Job = VariableTests.WithSecret("hunter2");

    [Fact]
    public void A_gate_keeps_a_secret_until_the_job_ends()
    {
        var bench = new JobLedgerBench();
        var slot = bench.Start(bench.Create(Job), 0, "east");
        bench.Restore();
        Assert.True(HasSecret(bench.Ledger.Encode(0)));

        bench.Report(slot);

        Assert.False(HasSecret(bench.Ledger.Encode(0)));
        bench.Restore();
    }

    [Fact]
    public void A_manager_erases_a_secret_before_a_gate_has_the_result()
    {
        var (ledger, gate) = (new DispatchLedger(), NodeId.Of("gate-1"));
        var slot = new SlotKey(new JobId(0, 1), 0, 1);
        ledger.Apply(new WallTime(1), new DispatchCommand.SlotReserved(slot, 1, gate, Job));
        Assert.True(HasSecret(ledger.Encode().Span));

        ledger.Apply(new WallTime(2), new DispatchCommand.SlotCancelled(slot, 1, gate, "cancelled"));

        ledger.CheckInvariants();
        Assert.False(HasSecret(ledger.Encode().Span));
        Assert.Equal(ledger.Bytes, DispatchLedger.Restore(ledger.Encode().Span, out _)!.Bytes);
        Assert.NotNull(ledger.Find(slot)!.Outcome);
    }

    private static bool HasSecret(ReadOnlySpan<byte> state) => state.IndexOf("hunter2"u8) >= 0;
}
