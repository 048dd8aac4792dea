using Hyperscale.Det.Shell.Platform.Ports;

namespace Hyperscale.Det.Shell.Platform.Linux;

/// <summary>This process on Linux.</summary>
internal sealed class OwnProcess : IOwnProcess
{
    public long OpenFilesMax => OpenFiles.Limit;

    public void ResetSignals() => InheritedSignals.Reset();

    public void DieWithParent() => NativeProcess.DieWithParent();

    public void Kill() => NativeProcess.Signal(Environment.ProcessId, NativeProcess.SignalKill);

    public void GiveWay() => NativeProcess.GiveWay();

    public void KeepFromChildren(int descriptor) => NativeProcess.KeepFromChildren(descriptor);
}
