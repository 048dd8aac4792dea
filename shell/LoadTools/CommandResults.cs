using System.Diagnostics;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Shell.Platform.Linux;
using Hyperscale.Det.Shell.WorkloadPipe;

namespace Hyperscale.Det.Shell.LoadTools;

/// <summary>What a supervised command measures: nothing, what its file says, or what a load tool tells.
/// </summary>
internal abstract class CommandResults : IDisposable
{
    /// <summary>The descriptors that the command is started with.</summary>
    public virtual int[] Descriptors => [-1, 1, 2];

    public static CommandResults Of(CommandOrder order, Action<WorkloadReport> report) => order.Results switch
    {
        null => new None(),
        { Tool: { } run } => new OfTool(run, report),
        { File: { } file } results =>
            new OfFile(file, results.DurationNanoseconds, order.Directory is not null),
        _ => throw new UnreachableException("results of nothing"),
    };

    /// <summary>The command was started, or could not be.</summary>
    public virtual void Begin()
    {
    }

    /// <summary>The worker stops the command. Any thread may call it.</summary>
    public virtual void Interrupt()
    {
    }

    /// <summary>Says why a command could not start, if it knows more than the system's error.</summary>
    public virtual string? StartFault(int error) => null;

    /// <summary>The last report, once the whole tree has ended.</summary>
    public abstract WorkloadReport End(int exitCode);

    public abstract void Dispose();

    private sealed class None : CommandResults
    {
        public override WorkloadReport End(int exitCode) => new(null, exitCode, null);

        public override void Dispose()
        {
        }
    }

    private sealed class OfTool(ToolRun run, Action<WorkloadReport> report) : CommandResults
    {
        private readonly ResultPipe _pipe = new(run, report);
        private volatile bool _isInterrupted;

        public override int[] Descriptors => _pipe.Descriptors;

        public override void Begin() => _pipe.Begin();

        public override void Interrupt() => _isInterrupted = true;

        public override string? StartFault(int error) => error == NativeProcess.NoSuchFile
            ? $"{run.Name} is not installed on this worker; install it there "
                + $"({ToolAdapter.Of(run.Spec.Tool).Install})"
            : null;

        public override WorkloadReport End(int exitCode) => _pipe.End(exitCode, _isInterrupted);

        public override void Dispose() => _pipe.Dispose();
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
            if (_directory is null) return;
            Directory.SetCurrentDirectory("/");
            _directory.Delete(recursive: true);
        }
    }
}
