using System.Runtime.Versioning;
using Hyperscale.Det.Shell.Platform.Ports;

namespace Hyperscale.Det.Shell.Platform.Linux;

/// <summary>This process adopts everything that the command leaves behind, so nothing gets away.</summary>
[SupportedOSPlatform("linux")]
internal sealed class NativeCommandTree : ICommandTree
{
    private const int NoInput = -1;

    private int _command;

    public NativeCommandTree() => NativeProcess.AdoptOrphans();

    public StartedCommand Start(
        IReadOnlyList<string> command, IReadOnlyList<string> environment, ToolOutput? tool)
    {
        if (tool is null)
        {
            Start(command, environment, [NoInput, 1, 2]);
            return new StartedCommand(null, [], []);
        }

        var (results, messages) = (NativeProcess.Pipe(), NativeProcess.Pipe());
        var started = new StartedCommand(
            null,
            [NativeChildren.StreamOf(results.Read, FileAccess.Read)],
            [NativeChildren.StreamOf(messages.Read, FileAccess.Read)]);
        try
        {
            var output = tool.IsResults ? results.Write : messages.Write;
            Start(command, environment, [NoInput, output, messages.Write, results.Write]);
            return started;
        }
        finally
        {
            NativeProcess.Close(results.Write);
            NativeProcess.Close(messages.Write);
        }
    }

    public void Terminate()
    {
        try
        {
            ProcessTree.Signal(Environment.ProcessId, NativeProcess.SignalTerminate);
        }
        // Who cannot be asked to end is killed for it later.
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
        }
    }

    public int Kill() => ProcessTree.Kill(Environment.ProcessId);

    // Only this thread reaps. Once nobody is left to wait for, the whole tree is gone.
    public bool AwaitEnd(Action<int> onEnded)
    {
        int reaped;
        while ((reaped = NativeProcess.Reap(-1, out var exitCode)) != 0)
            if (reaped == _command) onEnded(exitCode);
        return true;
    }

    public void Dispose()
    {
    }

    private void Start(IReadOnlyList<string> command, IReadOnlyList<string> environment, int[] descriptors)
    {
        _command = Spawn.Start(command, environment, descriptors, NativeProcess.SetGroup, out var error);
        if (error == ProgramStartException.AccessDenied && Mounts.ForbidsPrograms(command[0]))
            throw ProgramStartException.OfNoExec(command[0]);
        if (_command == 0) throw ProgramStartException.Of(command[0], error);
    }
}
