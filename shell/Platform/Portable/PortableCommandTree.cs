using System.Diagnostics;
using System.Text;
using Hyperscale.Det.Shell.Platform.Ports;
using Hyperscale.Det.Shell.Platform.Windows;

namespace Hyperscale.Det.Shell.Platform.Portable;

/// <summary>A command and those of its descendants that .NET can find.</summary>
/// <remarks>.NET passes on only the three standard streams. So a tool's paths are real files, which are read
/// while they grow.</remarks>
internal sealed class PortableCommandTree : ICommandTree
{
    private static readonly TimeSpan OutputEndMax = TimeSpan.FromSeconds(1);

    private readonly Lock _lock = new();
    private readonly List<Thread> _copiers = [];
    private readonly bool _endsWithUs = OperatingSystem.IsWindows() && JobObject.TryEnter();
    private Process? _command;
    private string? _folder;
    private volatile bool _hasEnded;

    public StartedCommand Start(
        IReadOnlyList<string> command, IReadOnlyList<string> environment, ToolOutput? tool)
    {
        if (tool is not null)
        {
            new PortableFiles().MakePrivateDirectory(_folder = Path.GetDirectoryName(tool.Paths.Results)!);
            File.WriteAllBytes(tool.Paths.Results, []);
            File.WriteAllBytes(tool.Paths.Messages, []);
        }

        if (OperatingSystem.IsWindows()) AskForUtf8();
        var process = PortableChildren.StartCommand(command, environment);
        lock (_lock) _command = process;
        process.StandardInput.Close();
        var (output, errors) = (process.StandardOutput.BaseStream, process.StandardError.BaseStream);
        if (tool is null)
        {
            _copiers.AddRange([Copy(output), Copy(errors)]);
            return new StartedCommand(process.Id, [], []);
        }

        List<Stream> results = [new GrowingFile(tool.Paths.Results, () => _hasEnded)];
        List<Stream> messages = [new GrowingFile(tool.Paths.Messages, () => _hasEnded), errors];
        (tool.IsResults ? results : messages).Add(output);
        return new StartedCommand(process.Id, results, messages);
    }

    public void Terminate() => Kill();

    public int Kill()
    {
        lock (_lock)
        {
            if (_command is null || _hasEnded) return 0;
            PortableChildren.KillTree(_command);
            return _command.HasExited ? 0 : 1;
        }
    }

    public bool AwaitEnd(Action<int> onEnded)
    {
        _command!.WaitForExit();
        // Under the lock, so that a kill which the callback starts finds the work done.
        lock (_lock)
        {
            onEnded(_command.ExitCode);
            PortableChildren.KillTree(_command);
            _hasEnded = true;
        }

        // Only a process that was not found can still hold the output open.
        return _copiers.TrueForAll(copier => copier.Join(OutputEndMax)) || _endsWithUs;
    }

    public void Dispose()
    {
        if (_folder is not null) TemporaryFolder.Delete(_folder);
    }

    // Programs write in the code page of their console, and the command shares that of this process.
    private static void AskForUtf8()
    {
        try
        {
            Console.OutputEncoding = new UTF8Encoding(encoderShouldEmitUTF8Identifier: false);
        }
        // There is no console, so no code page.
        catch (IOException)
        {
        }
    }

    // The console's stream takes what nobody reads any more, so the command never waits for a dead worker.
    private static Thread Copy(Stream from)
    {
        var copier = new Thread(() =>
        {
            using var output = Console.OpenStandardError();
            using (from) from.CopyTo(output);
        })
        { IsBackground = true, Name = "output" };
        copier.Start();
        return copier;
    }
}
