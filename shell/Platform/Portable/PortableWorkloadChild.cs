using System.Diagnostics;
using Hyperscale.Det.Shell.Platform.Ports;

namespace Hyperscale.Det.Shell.Platform.Portable;

/// <summary>Orders come in on its standard input, and reports leave on its standard output.</summary>
internal sealed class PortableWorkloadChild : IWorkloadChild
{
    private readonly Process _process;
    private readonly OrderWriter _orders;
    private readonly Lock _ending = new();
    private bool _isSwept;

    public PortableWorkloadChild(Process process)
    {
        (_process, Id) = (process, process.Id);
        (Reports, Output) = (process.StandardOutput.BaseStream, process.StandardError.BaseStream);
        _orders = new OrderWriter(process.StandardInput.BaseStream);
        // On Windows, the command of a killed supervisor would hold the reports open.
        process.Exited += (_, _) => KillLeftovers();
        process.EnableRaisingEvents = true;
    }

    public int Id { get; }

    public Stream Reports { get; }

    public Stream Output { get; }

    // A supervisor kills parents first, so nobody would find their children if it were killed meanwhile.
    public TimeSpan KillGrace => TimeSpan.FromSeconds(4);

    public void Order(byte[] order) => _orders.WriteFirst(order);

    public void Tell(byte[] order) => _orders.Add(order);

    // .NET kills them only together with it.
    public int KillDescendants() => 0;

    public void Kill() => PortableChildren.KillTree(_process);

    public void AwaitEnd()
    {
        _process.WaitForExit();
        KillLeftovers();
    }

    public int Reap() => _process.ExitCode;

    public void Dispose()
    {
        _orders.Dispose();
        Reports.Dispose();
        _process.Dispose();
    }

    // Two threads learn of the end. The second one only waits until the first is done.
    private void KillLeftovers()
    {
        lock (_ending)
        {
            if (!_isSwept) Kill();
            _isSwept = true;
        }
    }
}
