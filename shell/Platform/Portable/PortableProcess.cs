using System.Diagnostics;
using System.Runtime.InteropServices;
using Hyperscale.Det.Shell.Platform.Ports;

namespace Hyperscale.Det.Shell.Platform.Portable;

/// <summary>This process, by .NET's own calls.</summary>
internal sealed class PortableProcess : IOwnProcess
{
    // A registration ends when it is collected.
    private readonly List<PosixSignalRegistration> _ignored = [];

    public long? OpenFilesMax => null;

    public static PlatformNotSupportedException NoUsers() => new("only Linux runs commands as another user");

    public void ResetSignals()
    {
    }

    // The runtime has done it. Only a native program, which is for Linux, has no runtime that does.
    public void RaiseFileLimit()
    {
    }

    // The end of its orders is all that tells of the worker's end.
    public void DieWithParent()
    {
    }

    public CpuTimes CpuTimes() => Ports.CpuTimes.OfRuntime();

    public void LeaveGroup()
    {
    }

    public void Kill()
    {
        using var own = Process.GetCurrentProcess();
        own.Kill();
    }

    public void GiveWay() => Thread.CurrentThread.Priority = ThreadPriority.BelowNormal;

    public void HideMemory()
    {
    }

    public void Become(ProcessUser user) => throw NoUsers();

    public (Stream Orders, Stream Reports) OpenWorkerPipes()
    {
        // Outside Windows it shares the worker's terminal, which signals all of its processes.
        foreach (var signal in (PosixSignal[])[PosixSignal.SIGINT, PosixSignal.SIGQUIT, PosixSignal.SIGHUP])
            _ignored.Add(PosixSignalRegistration.Create(signal, context => context.Cancel = true));
        return (Console.OpenStandardInput(), Console.OpenStandardOutput());
    }

    public Stream OpenOutput() => Console.OpenStandardError();
}
