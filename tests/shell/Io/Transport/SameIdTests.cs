using Hyperscale.Det.Kernel;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Shell.Io.Config;
using Hyperscale.Det.Shell.Io.Transport;

namespace Hyperscale.Det.Tests.Shell.Io.Transport;

/// <summary>Another process connects with the id of a worker that is connected.</summary>
public sealed class SameIdTests
{
    private static readonly NodeId Manager = TestPeer.Manager;
    private static readonly NodeId Worker = TestPeer.Worker;

    [Fact]
    public async Task A_second_worker_is_refused_until_the_first_has_stopped_and_both_sides_say_why()
    {
        const string why = "refused: another worker with the id 'worker-1' runs at 127.0.0.1:";
        await using var manager = TestPeer.Listening(Manager, NodeRole.Manager);
        await using var first = await ConnectAsync(manager);
        await using var second = TestPeer.Dialing(Worker, NodeRole.Worker, TestPeer.Addresses(manager));
        await using (Beat(first, 1))
        await using (Beat(second, 2))
        {
            await second.Log.NextAsync(why);
            await manager.Log.NextAsync(why);
            manager.Send(Worker, TestPeer.Slot(3));
            await first.ReceivesAsync(Manager, TestPeer.Slot(3));

            await first.Transport.StopAsync();

            await second.Log.NextAsync("connected to manager-1");
        }
    }

    [Fact]
    public async Task A_probe_is_answered_and_the_worker_keeps_its_connection()
    {
        await using var manager = TestPeer.Listening(Manager, NodeRole.Manager);
        await using var worker = await ConnectAsync(manager);
        var settings = new NodeSettings(
            Worker, NodeRole.Worker, "dc-a", null, null, "", 1, TestPeer.Topology,
            TestPeer.Addresses(manager), GivenSettings.OfEnvironment([]));

        var tried = await new PeerProbe(settings, null)
            .TryAsync(Manager, TestContext.Current.CancellationToken);

        Assert.Equal(Manager, tried.Hello?.Node);
        manager.Send(Worker, TestPeer.Slot(3));
        await worker.ReceivesAsync(Manager, TestPeer.Slot(3));
    }

    private static async Task<TestPeer> ConnectAsync(TestPeer manager)
    {
        var worker = TestPeer.Dialing(Worker, NodeRole.Worker, TestPeer.Addresses(manager));
        worker.Send(Manager, TestPeer.Slot(1));
        await manager.ReceivesAsync(Worker, TestPeer.Slot(1));
        return worker;
    }

    private static Timer Beat(TestPeer worker, int number) =>
        new(_ => worker.Send(Manager, TestPeer.Slot(number)), null, dueTime: 0, period: 50);
}
