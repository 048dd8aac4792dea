using Hyperscale.Det.Shell.LoadTools.Counts;

namespace Hyperscale.Det.Shell.LoadTools;

/// <summary>Reads the metrics of k6: a row for each value.</summary>
/// <param name="url">That of the job file; null if it has none.</param>
/// <param name="hasVus">Whether the job file sets the load.</param>
internal sealed class K6Reader(string? url, bool hasVus = false) : CsvReader
{
    private readonly K6Messages _messages = new(hasVus);
    private readonly string? _origin = OriginOf(url);
    private CsvTable _points = new([]);
    private bool _hasOtherTarget;
    private bool _hasTarget;

    // A request whose row does not say whether the script expected its answer. A later row may.
    private Request? _undecided;

    public static ReadOnlySpan<byte> FirstColumn => "metric_name,"u8;

    public override bool ReadMessage(ReadOnlySpan<byte> line, ToolResults results) =>
        _messages.Read(line, results);

    public override void End(ToolResults results)
    {
        base.End(results);
        Decide(null, results);
        _messages.End(results);
        if (_hasOtherTarget && !_hasTarget)
            results.Note("no request went to the url of the job file: the script overrides it");
    }

    protected override void ReadRow(ReadOnlySpan<byte> row, ToolResults results)
    {
        if (row.StartsWith(FirstColumn)) _points = new CsvTable(CsvTable.Split(row));
        else if (row.StartsWith("data_received,"u8)) results.AddBytes((long)Value(row));
        else if (row.StartsWith("http_req_duration,"u8)) AddRequest(Value(row), results);
        else if (row.StartsWith("http_req_failed,"u8) && _undecided is not null)
            Decide(Value(row) == 0, results);
        else if (row.StartsWith("grpc_req_duration,"u8)) AddCall(Value(row), results);
        else if (row.StartsWith("ws_connecting,"u8)) AddConnection(Value(row), results);
        else if (row.StartsWith("dropped_iterations,"u8)) Drop((long)Value(row), results);
        else if (row.StartsWith("iterations,"u8)) results.Script.AddRuns(1);
        else if (row.StartsWith("checks,"u8)) AddCheck(Value(row) != 0, results);
    }

    // An arrival rate drops its iterations one by one.
    private void Drop(long count, ToolResults results) => results.Drop(
        count,
        count > 1 || _messages.HasMaxDuration(_points["scenario"])
            ? DropReason.OutOfTime
            : DropReason.NoFreeUser);

    private void AddCheck(bool isPassed, ToolResults results)
    {
        results.AddCheck(_points["check"], isPassed);
        if (!isPassed) results.Note("a check of the script failed", _points["check"], 1);
    }

    private void AddRequest(double milliseconds, ToolResults results)
    {
        Decide(null, results);
        _undecided = new Request(milliseconds, _points["status"], _points["error"]);
        // A script can choose the columns.
        if (_points["expected_response"] is not "" and var expected) Decide(expected == "true", results);
        SeeTime(results);
        if (_origin is null || _hasTarget || OriginOf(_points["url"]) is not { } origin) return;
        (_hasTarget, _hasOtherTarget) = (origin == _origin, true);
    }

    /// <param name="isExpected">Null if the script leaves it to us to judge the status.</param>
    private void Decide(bool? isExpected, ToolResults results)
    {
        if (_undecided is not var (milliseconds, status, error)) return;
        _undecided = null;
        if (isExpected ?? (status == "" || HttpStatus.ErrorOf(status) is null)) results.Succeed(milliseconds);
        else if (status is not ("" or "0")) results.Fail($"status {status}", milliseconds);
        else if (error != "" && !ErrorText.IsTimeout(error)) results.Fail(ErrorText.Short(error), null);
        // The time of a request begins when it has a connection.
        else results.Fail(ErrorText.Short(error), milliseconds > 0 ? milliseconds : null);
    }

    private void AddCall(double milliseconds, ToolResults results)
    {
        SeeTime(results);
        if (_points["status"] is not ("" or "0") and var status)
            results.Fail($"grpc status {status}", milliseconds);
        else results.Succeed(milliseconds);
    }

    // A WebSocket begins with a request whose answer has the status 101.
    private void AddConnection(double milliseconds, ToolResults results)
    {
        var status = _points["status"];
        if (status == "101") results.Succeed(milliseconds);
        else if (status is "" or "0") results.Fail("no connection", null);
        else results.Fail($"status {status}", milliseconds);
    }

    private void SeeTime(ToolResults results)
    {
        var group = _points["group"];
        var isLoad = !group.StartsWith("::setup", StringComparison.Ordinal)
            && !group.StartsWith("::teardown", StringComparison.Ordinal);
        if (isLoad && Number(_points["timestamp"], out var seconds)) results.SeeTime(seconds);
    }

    private double Value(ReadOnlySpan<byte> row)
    {
        _points.Read(row);
        return Number(_points["metric_value"], out var value) ? value : 0;
    }

    // A script can put any name in place of the URL.
    private static string? OriginOf(string? url) =>
        Uri.TryCreate(url, UriKind.Absolute, out var uri) && uri.Scheme is "http" or "https"
            ? uri.Authority
            : null;

    private readonly record struct Request(double Milliseconds, string Status, string Error);
}
