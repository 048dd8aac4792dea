using System.Diagnostics;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results;
using Hyperscale.Det.Results.Tools.Counts;
using Hyperscale.Det.Shell.Load.WorkloadPipe;
using Hyperscale.Det.Shell.Platform;
using Hyperscale.Det.Shell.Platform.Ports;

namespace Hyperscale.Det.Shell.Workloads.LoadTools;

/// <summary>What the supervisor of a load tool does with the results: it reads them and the tool's messages
/// while the tool runs, and tells the worker.</summary>
/// <remarks>On Linux the tool writes into a pipe, so results never go to the disk. Elsewhere it writes a
/// temporary file. Readers only parse: core decides what errors and latencies count as.</remarks>
internal sealed class ResultPipe
{
    // A result in JSON can be one long line.
    private const int LineBytesMax = 64 * 1024 * 1024;
    private const int MessageBytesMax = 1024 * 1024;

    private static readonly TimeSpan ReportInterval = TimeSpan.FromMilliseconds(500);

    // Whatever wrote to the pipes has ended by then.
    private static readonly TimeSpan EndMax = TimeSpan.FromSeconds(10);

    private readonly ToolConfig _config;
    private readonly Action<WorkloadReport> _report;

    // All threads use the reader and the results.
    private readonly object _lock = new();
    private readonly ResultReader _reader;
    private readonly ToolResults _results;
    private Thread[] _threads = [];
    private long _started;
    private WallTime _began;

    public ResultPipe(ToolConfig config, IReadOnlyList<string> secrets, Action<WorkloadReport> report)
    {
        (_config, _report, _reader) = (config, report, ToolAdapter.Of(config.Spec.Tool).NewReader(config));
        _results = ToolAdapter.Of(config.Spec.Tool).NewResults(config, Now);
        _results.Mask = new ScriptMask(secrets);
    }

    private static WallTime Now => new(TimeProvider.System.GetUtcNow().ToUnixTimeMilliseconds());

    private Duration Elapsed => new((long)Stopwatch.GetElapsedTime(_started).TotalNanoseconds);

    public void Begin(StartedCommand tool)
    {
        _started = Stopwatch.GetTimestamp();
        _began = Now;
        _threads =
        [
            .. tool.Results.Select(input => Follow("results", input, ReadResults)),
            .. tool.Messages.Select(input => Follow("messages", input, ReadMessages)),
        ];
    }

    /// <summary>All numbers, and how the tool has ended.</summary>
    public WorkloadReport End(int exitCode, bool isInterrupted)
    {
        if (!_threads.All(thread => thread.Join(EndMax)))
            return new WorkloadReport(null, null, $"{_config.Name} did not end its results");
        _results.Details?.SeeClock(Now);
        _reader.End(_results);
        _results.Details?.End();
        var review = _results.Review(Elapsed);
        // A tool that failed has often written half of its results.
        var fault = exitCode == 0 ? _results.Fault is { } found ? $"{_config.Name}: {found}" : review.Fault
            : _results.ExitCause is { } cause ? $"exit code {exitCode}: {cause}"
            : null;
        fault = fault is null ? null : _results.Mask.Of(fault);
        return new(Numbers(review.AtEnd(isWhole: exitCode == 0 && !isInterrupted)), exitCode, fault);
    }

    private static Thread Follow(string name, Stream input, Action<Stream, Stream> read)
    {
        var thread = new Thread(() =>
        {
            using var output = Os.Process.OpenOutput();
            using (input) read(input, output);
        })
        { IsBackground = true, Name = name };
        thread.Start();
        return thread;
    }

    private void ReadResults(Stream input, Stream output)
    {
        var (lines, told) = (new LineReader(input, LineBytesMax), _started);
        while (lines.TryRead(out var line))
        {
            lock (_lock)
            {
                _results.Details?.SeeClock(Now);
                if (!_reader.Read(line, _results)) Show(output, line);
                if (_results is { IsEmpty: true, Details: null }) continue;
                if (Stopwatch.GetElapsedTime(told) < ReportInterval) continue;
                told = Stopwatch.GetTimestamp();
                _report(new(Numbers(_results.Review(Elapsed).SoFar()), null, null));
            }
        }

        if (!lines.IsBroken) return;
        lock (_lock) _results.Refuse($"a line of results has over {lines.LengthMax} bytes");
    }

    private void ReadMessages(Stream input, Stream output)
    {
        var lines = new LineReader(input, MessageBytesMax) { SplitsLongLines = true };
        while (lines.TryRead(out var line))
        {
            bool isShown;
            lock (_lock)
            {
                _results.Details?.SeeClock(Now);
                isShown = _reader.ReadMessage(line, _results);
            }

            if (isShown) Show(output, line);
        }
    }

    private static void Show(Stream output, ReadOnlySpan<byte> line)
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

    // Without a beginning, parts that ran one after the other would look like one whole load.
    private WorkloadNumbers Numbers(AttemptStats stats) =>
        WorkloadNumbers.Of(new MeasuredLoad(stats with { Began = stats.Began ?? _began })
        {
            Origins = _results.Details?.Origins ?? [],
        });
}
