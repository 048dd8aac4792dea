using System.Runtime.Versioning;
using Hyperscale.Det.Shell.Platform.Ports;

namespace Hyperscale.Det.Shell.Platform.Linux;

/// <summary>Has a session of its own. Orders come in on descriptor 0, and reports leave on descriptor 3.
/// </summary>
[SupportedOSPlatform("linux")]
internal sealed class NativeWorkloadChild : IWorkloadChild
{
    private readonly OrderWriter _orders;

    public NativeWorkloadChild(IReadOnlyList<string> command, IReadOnlyList<string> environment)
    {
        var (orders, output, reports) = (NativeProcess.Pipe(), NativeProcess.Pipe(), NativeProcess.Pipe());
        _orders = new OrderWriter(NativeChildren.StreamOf(orders.Write, FileAccess.Write));
        Reports = NativeChildren.StreamOf(reports.Read, FileAccess.Read);
        Output = NativeChildren.StreamOf(output.Read, FileAccess.Read);
        Id = Spawn.Start(
            command, environment, [orders.Read, output.Write, output.Write, reports.Write],
            NativeProcess.SetSession, out var error);
        NativeProcess.Close(orders.Read);
        NativeProcess.Close(output.Write);
        NativeProcess.Close(reports.Write);
        if (Id != 0) return;
        Output.Dispose();
        Dispose();
        throw ProgramStartException.Of(command[0], error);
    }

    public int Id { get; }

    public Stream Reports { get; }

    public Stream Output { get; }

    public TimeSpan KillGrace => TimeSpan.FromMilliseconds(300);

    public void Order(byte[] order) => _orders.WriteFirst(order);

    public void Tell(byte[] order) => _orders.Add(order);

    public int KillDescendants() => ProcessTree.KillAndReap(Id);

    public void Kill() => NativeProcess.Signal(Id, NativeProcess.SignalKill);

    public void AwaitEnd() => NativeProcess.AwaitEnd(Id);

    public int Reap()
    {
        _ = NativeProcess.Reap(Id, out var exitCode);
        return exitCode;
    }

    public void Dispose()
    {
        Reports.Dispose();
        _orders.Dispose();
    }
}
