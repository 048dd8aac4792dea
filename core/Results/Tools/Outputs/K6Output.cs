using Hyperscale.Det.Results.Tools.Counts;

namespace Hyperscale.Det.Results.Tools.Outputs;

/// <summary>Decides what the rows of k6 count as. Each request comes as one that succeeded.</summary>
public static class K6Output
{
    /// <param name="status">Empty if the script has left out that column; 0 without an answer.</param>
    /// <param name="isExpected">Null if the script leaves it to us to judge the status.</param>
    public static ToolRequest JudgeHttp(ToolRequest request, string status, string error, bool? isExpected)
    {
        if (isExpected ?? (status == "" || HttpStatus.ErrorOf(status) is null))
            return request with { IsRedirected = HttpStatus.IsRedirect(status) };
        if (status is not ("" or "0")) return request with { Error = $"status {status}" };

        // The time of a request begins when it has a connection.
        var hasWaited = (error == "" || ErrorText.IsTimeout(error)) && request.Milliseconds > 0;
        var failed = request with { Error = ErrorText.Short(error) };
        return hasWaited ? failed : failed with { Milliseconds = null };
    }

    public static ToolRequest JudgeGrpc(ToolRequest call, string status) =>
        status is "" or "0" ? call : call with { Error = $"grpc status {status}" };

    /// <summary>A WebSocket begins with a request whose answer has the status 101.</summary>
    public static ToolRequest JudgeWebSocket(ToolRequest request, string status) => status switch
    {
        "101" => request,
        "" or "0" => request with { Error = "no connection", Milliseconds = null },
        _ => request with { Error = $"status {status}" },
    };

    /// <summary>An arrival rate drops its iterations one by one.</summary>
    /// <param name="hasMaxDuration">Whether the scenario has a number of iterations and a time for them.
    /// </param>
    public static DropReason ExplainDrop(long count, bool hasMaxDuration) =>
        count > 1 || hasMaxDuration ? DropReason.OutOfTime : DropReason.NoFreeUser;
}
