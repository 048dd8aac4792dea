using System.Diagnostics;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Shell.LoadTools.Counts;
using Hyperscale.Det.Shell.Platform.Linux;
using Hyperscale.Det.Shell.WorkloadPipe;
using Microsoft.Win32.SafeHandles;

namespace Hyperscale.Det.Shell.LoadTools;

/// <summary>What the supervisor of a load tool does with the results: it reads them and the tool's messages
/// while the tool runs, and tells the worker.</summary>
internal sealed class ResultPipe : IDisposable
{
    // A result in JSON can be one long line.
    private const int LineBytesMax = 64 * 1024 * 1024;
    private const int MessageBytesMax = 1024 * 1024;

    private static readonly TimeSpan ReportInterval = TimeSpan.FromMilliseconds(500);

    // Whatever wrote to the pipes has ended by then.
    private static readonly TimeSpan EndMax = TimeSpan.FromSeconds(10);

    private readonly ToolRun _run;
    private readonly ToolAdapter _tool;
    private readonly Action<WorkloadReport> _report;
    private readonly (int Reader, int Writer) _resultsPipe = NativeProcess.Pipe();
    private readonly (int Reader, int Writer) _messagesPipe = NativeProcess.Pipe();
    private readonly Thread[] _threads;

    // Both threads use the reader and the results.
    private readonly Lock _lock = new();
    private readonly ResultReader _reader;
    private readonly ToolResults _results = new();
    private long _started;

    public ResultPipe(ToolRun run, Action<WorkloadReport> report)
    {
        (_run, _tool, _report) = (run, ToolAdapter.Of(run.Spec.Tool), report);
        _reader = _tool.NewReader(run);
        _threads =
        [
            new Thread(ReadResults) { IsBackground = true, Name = "results" },
            new Thread(ReadMessages) { IsBackground = true, Name = "messages" },
        ];
    }

    /// <summary>The descriptors of the tool.</summary>
    public int[] Descriptors =>
    [
        -1, _tool.UsesOutput ? _resultsPipe.Writer : _messagesPipe.Writer, _messagesPipe.Writer,
        _resultsPipe.Writer,
    ];

    private Duration Elapsed => new((long)Stopwatch.GetElapsedTime(_started).TotalNanoseconds);

    /// <summary>The tool has its descriptors, or could not start.</summary>
    public void Begin()
    {
        NativeProcess.Close(_resultsPipe.Writer);
        NativeProcess.Close(_messagesPipe.Writer);
        _started = Stopwatch.GetTimestamp();
        foreach (var thread in _threads) thread.Start();
    }

    /// <summary>All numbers, and how the tool has ended.</summary>
    public WorkloadReport End(int exitCode, bool isInterrupted)
    {
        if (!_threads.All(thread => thread.Join(EndMax)))
            return new WorkloadReport(null, null, $"{_run.Name} did not end its results");
        _reader.End(_results);
        var review = new ToolReview(_run, _results, Elapsed);
        review.AddNotes(isWhole: exitCode == 0 && !isInterrupted);
        // A tool that failed has often written half of its results.
        var fault = exitCode == 0 ? review.Fault
            : _results.ExitCause is { } cause ? $"exit code {exitCode}: {cause}"
            : null;
        return new WorkloadReport(Numbers(review.Ran), exitCode, fault);
    }

    /// <summary>Once the threads read the pipes, the threads close them.</summary>
    public void Dispose()
    {
        if (_started != 0) return;
        NativeProcess.Close(_resultsPipe.Reader);
        NativeProcess.Close(_messagesPipe.Reader);
    }

    private void ReadResults()
    {
        using var input = new FileStream(new SafeFileHandle(_resultsPipe.Reader, true), FileAccess.Read, 0);
        using var output = OwnOutput();
        var (lines, told) = (new LineReader(input, LineBytesMax), _started);
        while (lines.TryRead(out var line))
        {
            lock (_lock)
            {
                if (!_reader.Read(line, _results)) Show(output, line);
                if (_results.IsEmpty || Stopwatch.GetElapsedTime(told) < ReportInterval) continue;
                told = Stopwatch.GetTimestamp();
                _report(new WorkloadReport(Numbers(new ToolReview(_run, _results, Elapsed).Ran), null, null));
            }
        }

        if (!lines.IsBroken) return;
        lock (_lock) _results.Refuse($"a line of results has over {lines.LengthMax} bytes");
    }

    private void ReadMessages()
    {
        using var input = new FileStream(new SafeFileHandle(_messagesPipe.Reader, true), FileAccess.Read, 0);
        using var output = OwnOutput();
        var lines = new LineReader(input, MessageBytesMax) { SplitsLongLines = true };
        while (lines.TryRead(out var line))
        {
            bool isShown;
            lock (_lock) isShown = _reader.ReadMessage(line, _results);
            if (isShown) Show(output, line);
        }
    }

    private static FileStream OwnOutput() => new(new SafeFileHandle(1, false), FileAccess.Write, 0);

    private static void Show(FileStream output, ReadOnlySpan<byte> line)
    {
        try
        {
            output.Write([.. line, (byte)'\n']);
        }
        // The worker is gone. The supervisor must live on to end the tool.
        catch (IOException)
        {
        }
    }

    private WorkloadNumbers Numbers(Duration ran) =>
        WorkloadNumbers.Of(new MeasuredLoad(_results.ToStats(ran), Slo.LatencyDigest.Empty));
}
