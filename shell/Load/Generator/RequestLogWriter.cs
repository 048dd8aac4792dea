using System.Buffers;
using System.Globalization;
using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Jobs.Scenarios;
using Hyperscale.Det.Load.Meters;
using Hyperscale.Det.Results;
using Hyperscale.Det.Shell.Load.WorkloadPipe;
using Hyperscale.Det.Shell.Platform;

namespace Hyperscale.Det.Shell.Load.Generator;

/// <summary>Writes the requests of one load as JSON Lines, on a thread of its own. The load never waits for
/// it: what it cannot write in time is counted.</summary>
internal sealed class RequestLogWriter : IDisposable
{
    private const int WaitingMax = 200_000;
    private const int TextsMax = 10_000;
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(50);

    private readonly RequestLogOrder _order;
    private readonly WorkflowSpec _workflow;
    private readonly ScenarioSpec _scenario;
    private readonly SecretMask _secrets;
    private readonly Dictionary<string, JsonEncodedText> _texts = [];
    private readonly ArrayBufferWriter<byte> _lines = new();
    private readonly Utf8JsonWriter _json;
    private readonly ManualResetEventSlim _ending = new();
    private readonly Lock _lock = new();
    private readonly Thread _thread;
    private List<LoggedRequest> _waiting = [];
    private List<LoggedRequest> _taken = [];
    private long _tooFast;
    private long _beyondLimit;

    private RequestLogWriter(HttpLoadConfig config, RequestLogOrder order)
    {
        (_order, _workflow, _scenario) = (order, config.Workflow, config.ToScenario());
        _secrets = new SecretMask(JobSecrets.In(_scenario));
        _json = new Utf8JsonWriter(_lines, new JsonWriterOptions { SkipValidation = true });
        _thread = new Thread(Run) { Name = "request log", IsBackground = true };
    }

    /// <summary>Null if nobody wants the requests. Dispose it after the load.</summary>
    public static RequestLogWriter? Start(HttpLoadConfig config, HttpLoad load)
    {
        if (config.RequestLog is not { } order) return null;

        var writer = new RequestLogWriter(config, order);
        foreach (var loop in load.Loops) loop.LogTo(writer.Take, order.WantsOnlyFailures);
        writer._thread.Start();
        return writer;
    }

    public void Dispose()
    {
        _ending.Set();
        _thread.Join();
        _ending.Dispose();
        _json.Dispose();
    }

    private void Take(List<LoggedRequest> ended)
    {
        lock (_lock)
        {
            foreach (var request in ended)
            {
                if (_waiting.Count < FindRoom(request, WaitingMax)) _waiting.Add(request);
                else _tooFast++;
            }
        }
    }

    // The last quarter is kept for failures.
    private static long FindRoom(LoggedRequest request, long most) => request.HasFailed ? most : most / 4 * 3;

    private void Run()
    {
        Os.Process.GiveWay();
        try
        {
            var path = Path.Combine(_order.Folder, Path.GetRandomFileName());
            using var file = new FileStream(
                path, FileMode.CreateNew, FileAccess.Write, FileShare.Read, bufferSize: 0);
            for (var isLast = false; !isLast;)
            {
                isLast = _ending.Wait(Interval);
                WriteWaiting(file);
            }

            file.Write(Encoding.ASCII.GetBytes(FormattableString.Invariant(
                $"{RequestLogOrder.LeftOutLine},{_beyondLimit},{_tooFast}\n")));
        }
        // The command finds the last line missing, and says so. The load goes on.
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
        }
    }

    private void WriteWaiting(FileStream file)
    {
        lock (_lock) (_waiting, _taken) = (_taken, _waiting);
        if (_taken.Count == 0) return;

        var bytesOfAll = new DirectoryInfo(_order.Folder).EnumerateFiles().Sum(part => part.Length);
        foreach (var request in _taken)
        {
            if (bytesOfAll + _lines.WrittenCount < FindRoom(request, _order.BytesMax)) Write(request);
            else _beyondLimit++;
        }

        file.Write(_lines.WrittenSpan);
        _lines.ResetWrittenCount();
        _taken.Clear();
    }

    // The command orders the lines of all processes by their beginning, so the time comes first.
    private void Write(LoggedRequest request)
    {
        Span<byte> time = stackalloc byte[32];
        DateTimeOffset.FromUnixTimeMilliseconds(request.Began.UnixMilliseconds).UtcDateTime
            .TryFormat(time, out _, "O", CultureInfo.InvariantCulture);
        time[23] = (byte)'Z';

        _json.WriteStartObject();
        _json.WriteString("time"u8, time[..24]);
        WriteText("job"u8, _order.Job);
        WriteText("datacenter"u8, _order.Datacenter);
        WriteText("workflow"u8, _workflow.Name);
        WriteText("kind"u8, NameKind(request));
        _json.WriteNumber("user"u8, request.User);
        WriteText(
            "step"u8, _scenario.Steps[request.Step].Name is { Length: > 0 } name ? name : _workflow.Name);
        if (request.Status != 0) _json.WriteNumber("status"u8, request.Status);
        if (request.Latency is { } latency)
            _json.WriteNumber("latencyMs"u8, latency.Nanoseconds / 1000 / 1000m);
        WriteText("error"u8, request.Error);
        WriteText("softError"u8, request.SoftError);
        if (request.Trace is { } trace) _json.WriteString("traceId"u8, trace.Id);
        _json.WriteEndObject();
        _json.Flush();
        _json.Reset();
        _lines.Write("\n"u8);
    }

    private string NameKind(LoggedRequest request) => request switch
    {
        { Role: StepRole.Assets } => "asset",
        { Role: StepRole.Setup } => "setup",
        { IsWarmUp: true } => "warmUp",
        _ => _workflow.IsOnce ? _workflow.Name : "load",
    };

    private void WriteText(ReadOnlySpan<byte> field, string? text)
    {
        if (text is null) return;
        if (!_texts.TryGetValue(text, out var masked))
        {
            if (_texts.Count == TextsMax) _texts.Clear();
            var bytes = Encoding.UTF8.GetBytes(_secrets.Of(text));
            _texts[text] = masked = JsonEncodedText.Encode(
                bytes, JavaScriptEncoder.UnsafeRelaxedJsonEscaping);
        }

        _json.WriteString(field, masked);
    }
}
