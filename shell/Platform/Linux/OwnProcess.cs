using System.Runtime.Versioning;
using Hyperscale.Det.Shell.Platform.Ports;
using Microsoft.Win32.SafeHandles;

namespace Hyperscale.Det.Shell.Platform.Linux;

/// <summary>This process on Linux.</summary>
[SupportedOSPlatform("linux")]
internal sealed class OwnProcess : IOwnProcess
{
    private const int ReportDescriptor = 3;

    public long? OpenFilesMax => OpenFiles.Limit;

    public CpuTimes CpuTimes() => CpuCounters.Read();

    public void ResetSignals() => InheritedSignals.Reset();

    public void RaiseFileLimit() => OpenFiles.Raise();

    public void DieWithParent() => NativeProcess.DieWithParent();

    public void LeaveGroup() => NativeProcess.LeaveGroup();

    public void Kill() => NativeProcess.Signal(Environment.ProcessId, NativeProcess.SignalKill);

    public void GiveWay() => NativeProcess.GiveWay();

    public void HideMemory() => NativeProcess.HideMemory();

    public void Become(ProcessUser user) => NativeUsers.Become(user);

    // It has a session of its own, so no terminal.
    public (Stream Orders, Stream Reports) OpenWorkerPipes()
    {
        NativeProcess.KeepFromChildren(ReportDescriptor);
        return (NativeChildren.StreamOf(0, FileAccess.Read),
            NativeChildren.StreamOf(ReportDescriptor, FileAccess.Write));
    }

    public Stream OpenOutput() => new FileStream(new SafeFileHandle(1, false), FileAccess.Write, 0);
}
