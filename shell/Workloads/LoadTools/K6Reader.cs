using System.Globalization;
using System.Text;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Results.Tools.Counts;
using Hyperscale.Det.Results.Tools.Outputs;

namespace Hyperscale.Det.Shell.Workloads.LoadTools;

/// <summary>Reads the metrics of k6: a row for each value.</summary>
/// <param name="url">That of the job file; null if it has none.</param>
/// <param name="hasVus">Whether the job file sets the load.</param>
internal sealed class K6Reader(string? url, bool hasVus = false) : CsvReader
{
    // k6 puts this before the name of each group.
    private const string GroupMark = "::";

    // A command's file has seconds, and we ask for milliseconds. As milliseconds, this would be in 1973.
    private const double SecondsStampMax = 1e11;

    private readonly K6Messages _messages = new(hasVus);
    private readonly string? _origin = OriginOf(url);
    private CsvTable _points = new([]);
    private bool _hasOtherTarget;
    private bool _hasTarget;

    // A request whose row does not say whether the script expected its answer. A later row may.
    private Request? _undecided;

    public static ReadOnlySpan<byte> FirstColumn => "metric_name,"u8;

    private double At => !Number(_points["timestamp"], out var stamp) ? 0
        : stamp < SecondsStampMax ? stamp * 1000
        : stamp;

    // A script can call a group "setup" too, but the real one runs in no scenario.
    private bool IsLoad =>
        _points["scenario"] != "" || _points["group"].Split(GroupMark) is not ["", "setup" or "teardown", ..];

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
        if (row.IndexOf((byte)',') is not (> 0 and <= JobLimits.NameLengthMax and var length)) return;
        Span<char> letters = stackalloc char[JobLimits.NameLengthMax];
        ReadOnlySpan<char> metric = letters[..Encoding.Latin1.GetChars(row[..length], letters)];
        switch (metric)
        {
            // These are most rows, so they are not even split.
            case "http_reqs" or "http_req_blocked" or "http_req_connecting" or "http_req_tls_handshaking"
                or "http_req_sending" or "http_req_waiting" or "http_req_receiving" or "data_sent"
                or "vus_max":
                break;
            // A metric of the script can have this name too. Its time stamp follows.
            case "metric_name" when row[length..] is not [_, >= (byte)'0' and <= (byte)'9', ..]:
                _points = new CsvTable(row);
                break;
            case "data_received": results.AddBytes((long)Value(row)); break;
            case "http_req_duration": AddRequest(Value(row), results); break;
            case "http_req_failed":
                if (_undecided is not null) Decide(Value(row) == 0, results);
                break;
            case "grpc_req_duration": AddCall(Value(row), results); break;
            case "ws_connecting": AddConnection(Value(row), results); break;
            case "dropped_iterations": Drop((long)Value(row), results); break;
            case "iterations": results.Facts.Script.AddRuns((long)Value(row), _points["scenario"]); break;
            case "checks": AddCheck(Value(row) != 0, results); break;
            case "vus": SeeUsers(Value(row), results); break;
            default: AddValue(metric.ToString(), row, results); break;
        }
    }

    private void Drop(long count, ToolResults results) =>
        results.Drop(count, K6Output.ExplainDrop(count, _messages.HasMaxDuration(_points["scenario"])), At);

    private void SeeUsers(double count, ToolResults results)
    {
        if (count > 0) results.Details?.SeeLoad(At, At);
        results.SeeUsers(At, count);
    }

    // A check of k6 belongs to no request, so its group stands for the step.
    private void AddCheck(bool isPassed, ToolResults results)
    {
        results.AddCheck(Group(results), _points["check"], isPassed);
        if (IsLoad) results.Facts.Script.SeeCheck(isPassed);
    }

    private void AddValue(string metric, ReadOnlySpan<byte> row, ToolResults results)
    {
        if (results.Details is not { } details) return;
        _points.Read(row);
        // A script's own values have no limit, and k6 writes "+Inf". No threshold may overlook it.
        if (!double.TryParse(_points["metric_value"], CultureInfo.InvariantCulture, out var value)
            || double.IsNaN(value))
            value = double.PositiveInfinity;
        details.AddValue(
            metric == "group_duration" ? $"{metric}{GroupMark}{Group(results)}" : results.Mask.Of(metric),
            value);
        if (!IsLoad) return;
        if (metric == "iteration_duration")
        {
            details.SeeLoad(At - value, At);
            results.Facts.Users.SeeIteration(
                _points["scenario"], details.WallOf(At), ToolResults.Time(value));
        }
        // k6 writes these also for a script that gets nothing done.
        else if (metric is not ("group_duration" or "grpc_streams" or "grpc_streams_msgs_sent"))
            results.Facts.Script.SeeOwnValue();
    }

    private void AddRequest(double milliseconds, ToolResults results)
    {
        Decide(null, results);
        var request = Timed(results.RowOf(_points["method"], NameOrUrl()), milliseconds, results);
        _undecided = new Request(request, _points["status"], _points["error"]);
        // A script can choose the columns.
        if (_points["expected_response"] is not "" and var expected) Decide(expected == "true", results);
        if (_origin is null || _hasTarget || OriginOf(_points["url"]) is not { } origin) return;
        (_hasTarget, _hasOtherTarget) = (origin == _origin, true);
    }

    /// <param name="isExpected">Null if the script leaves it to us to judge the status.</param>
    private void Decide(bool? isExpected, ToolResults results)
    {
        if (_undecided is not var (request, status, error)) return;
        _undecided = null;
        results.Add(K6Output.JudgeHttp(request, status, error, isExpected));
    }

    // A stream has one such row, at its end.
    private void AddCall(double milliseconds, ToolResults results)
    {
        var (name, method) = (NameOrUrl(), $"/{_points["service"]}/{_points["method"]}");
        // The version in a name such as /shop.v1.Stock/Get is no id.
        var isUnnamed = method != "//" && (name == "" || name.EndsWith(method, StringComparison.Ordinal));
        var call = Timed(isUnnamed ? method : results.RowOf(name), milliseconds, results);
        results.Add(K6Output.JudgeGrpc(call, _points["status"]));
    }

    private void AddConnection(double milliseconds, ToolResults results)
    {
        var request = Timed(results.RowOf("WS", NameOrUrl()), milliseconds, results);
        results.Add(K6Output.JudgeWebSocket(request, _points["status"]));
    }

    /// <summary>The current row as a request that succeeded.</summary>
    private ToolRequest Timed(string name, double milliseconds, ToolResults results)
    {
        var (at, group) = (At, Group(results));
        if (IsLoad && at > 0)
        {
            results.Facts.SeeTime(at / 1000);
            results.Details?.SeeLoad(at - milliseconds, at);
        }

        var step = group == "" ? name : $"{group}{GroupMark}{name}";
        return new ToolRequest(step, at, null, milliseconds)
        {
            IsLoad = IsLoad,
            Origin = results.OriginOf(_points["url"]),
        };
    }

    private string NameOrUrl() => _points["name"] is not "" and var name ? name : _points["url"];

    // Recorders call a group by the URL of its page. Half of a name stays for the request.
    private string Group(ToolResults results)
    {
        var path = _points["group"];
        if (path == "") return "";
        var names = path.Split(GroupMark, StringSplitOptions.RemoveEmptyEntries).Select(results.RowOf);
        return NamedCounts.Fitted(string.Join(GroupMark, names), JobLimits.NameLengthMax / 2);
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

    private readonly record struct Request(ToolRequest Counted, string Status, string Error);
}
