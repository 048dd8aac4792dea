using System.Diagnostics;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Shell.Load.WorkloadPipe;
using Hyperscale.Det.Shell.Platform.Ports;

namespace Hyperscale.Det.Shell.Workloads.LoadTools;

/// <summary>What a supervised command measures: nothing, what its file says, or what a load tool tells.
/// </summary>
internal abstract class CommandResults : IDisposable
{
    /// <summary>Null unless the command is a load tool.</summary>
    public virtual ToolOutput? Tool => null;

    public static CommandResults Of(CommandConfig config, Action<WorkloadReport> report) =>
        config.Results switch
        {
            null => new None(),
            { Tool: { } tool } => new OfTool(tool, config.Secrets ?? [], report),
            { File: { } file } results =>
                new OfFile(file, results.DurationNanoseconds, config.Directory is not null),
            _ => throw new UnreachableException("results of nothing"),
        };

    public virtual void Begin(StartedCommand command)
    {
    }

    /// <summary>The worker stops the command. Any thread may call it.</summary>
    public virtual void Interrupt()
    {
    }

    /// <summary>Says why a command could not start.</summary>
    public virtual string StartFault(ProgramStartException cause) => cause.Message;

    /// <summary>The last report, once the whole tree has ended.</summary>
    public abstract WorkloadReport End(int exitCode);

    public virtual void Dispose()
    {
    }

    private sealed class None : CommandResults
    {
        public override WorkloadReport End(int exitCode) => new(null, exitCode, null);
    }

    private sealed class OfTool(
        ToolConfig config, IReadOnlyList<string> secrets, Action<WorkloadReport> report) : CommandResults
    {
        private readonly ResultPipe _pipe = new(config, secrets, report);
        private volatile bool _isInterrupted;

        public override ToolOutput Tool => new(config.Paths, ToolAdapter.Of(config.Spec.Tool).UsesOutput);

        public override void Begin(StartedCommand command) => _pipe.Begin(command);

        public override void Interrupt() => _isInterrupted = true;

        public override string StartFault(ProgramStartException cause) => cause.IsMissing
            ? $"{config.Name} is not installed on this worker; install it there "
                + $"({ToolAdapter.Of(config.Spec.Tool).Install})"
            : cause.Message;

        public override WorkloadReport End(int exitCode) => _pipe.End(exitCode, _isInterrupted);
    }

    /// <summary>The command runs in a directory of its own, so that no other one writes the same
    /// file.</summary>
    private sealed class OfFile : CommandResults
    {
        private readonly string _file;
        private readonly long _duration;
        private readonly DirectoryInfo? _directory;
        private readonly long _started = Stopwatch.GetTimestamp();

        /// <param name="hasDirectory">Whether it runs in the directory of its job's files.</param>
        public OfFile(string file, long duration, bool hasDirectory)
        {
            (_file, _duration) = (file, duration);
            if (hasDirectory) return;
            _directory = Directory.CreateTempSubdirectory("hyperscale-results-");
            Directory.SetCurrentDirectory(_directory.FullName);
        }

        public override WorkloadReport End(int exitCode)
        {
            var ran = Math.Min(_duration, (long)Stopwatch.GetElapsedTime(_started).TotalNanoseconds);
            return ResultFile.Read(_file, exitCode, new Duration(ran));
        }

        public override void Dispose()
        {
            base.Dispose();
            if (_directory is null) return;
            Directory.SetCurrentDirectory(_directory.Root.FullName);
            _directory.Delete(recursive: true);
        }
    }
}
