using System.Text;
using CsCheck;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results;
using Hyperscale.Det.Results.Tools.Counts;
using Hyperscale.Det.Shell.Load.WorkloadPipe;
using Hyperscale.Det.Shell.Workloads.LoadTools;

namespace Hyperscale.Det.Tests.Shell.Workloads.LoadTools;

/// <summary>The samples are what the tools wrote against our own target, shortened. That of JMeter follows
/// its documentation.</summary>
public sealed class ResultReaderTests
{
    [Fact]
    public void Hey_tells_each_answer_and_sums_of_errors()
    {
        var stats = Read(new HeyReader(null), """
            answer 0.014527483 200
            answer 0.000605613 503

            errors {"Get \"http://127.0.0.1:1/\": dial tcp 127.0.0.1:1: connect: connection refused":3}
            all 6 18
            """);

        Assert.Equal((6, 4, 18), (stats.Requests, stats.Errors, stats.BytesReceived));
        Assert.Equal(
            [new ErrorCount("connection refused", 3), new ErrorCount("status 503", 1)], stats.ErrorKinds);
        Assert.Equal((1, 1), (stats.Succeeded.Count, stats.Failed.Count));
        Assert.Equal(14_527_483, stats.Succeeded.Max.Nanoseconds);
    }

    [Fact]
    public void Ab_tells_sums_and_percentiles()
    {
        var stats = Read(new AbReader(null), """
            Benchmarking 127.0.0.1 (be patient)...Percentage served,Time in ms
            0,0.157
            50,0.5
            99,7.950
            100,16.870
            ..done
            Complete requests:      1680
            Failed requests:        3
               (Connect: 0, Receive: 2, Length: 0, Exceptions: 1)
            Non-2xx responses:      168
            Total transferred:      165816 bytes
            """, shown: 7);

        Assert.Equal((1680, 170, 165_816), (stats.Requests, stats.Errors, stats.BytesReceived));
        Assert.Equal(1678, stats.Latency.Count);
        AssertNear(0.5, stats.Latency.Quantile(500_000));
        AssertNear(7.95, stats.Latency.Quantile(990_000));
        AssertNear(16.87, stats.Latency.Max);
    }

    [Fact]
    public void Ab_has_no_more_errors_than_requests()
    {
        var stats = Read(new AbReader(null), "Complete requests: 56\nNon-2xx responses: 57", shown: 2);

        Assert.Equal((56, 56), (stats.Errors, Assert.Single(stats.ErrorKinds).Count));
    }

    [Fact]
    public void Ab_tells_only_a_sum_when_it_gives_up()
    {
        var stats = Read(new AbReader(null), "(be patient)...Total of 7 requests completed", shown: 1);

        Assert.Equal(7, stats.Requests);
        Assert.StartsWith("ab ended early", Assert.Single(stats.Notes).Text, StringComparison.Ordinal);
    }

    [Fact]
    public void Siege_tells_each_request()
    {
        var stats = Read(new SiegeReader(), """
            HTTP/1.1,200,  0.01,      3,/a,0,2026-12-23 04:01:31
            HTTP/1.1,503,  0.00,      3,/a,0,2026-12-23 04:01:31
            """);

        Assert.Equal((2, 1, 6), (stats.Requests, stats.Errors, stats.BytesReceived));
        Assert.Equal(10_000_000, stats.Succeeded.Max.Nanoseconds);
    }

    [Theory]
    [InlineData("200 503", 1, "Transactions:\t\t 4 hits", 0)]
    [InlineData("200 404 408 418 509 510", 5, "", 2)]
    [InlineData("302 404", 1, "Transactions:\t\t 1 hits", 1)]
    [InlineData("401 403", 1, "** SIEGE 4.0.7", 1)]
    [InlineData("401 403 407", 3, "** SIEGE 4.1.7-b6", 1)]
    [InlineData("401", 1, "ERROR: Unable to respond to an authorization challenge", 0)]
    [InlineData("503", 0, "", 0)]
    public void A_failure_of_siege_is_unanswered_only_if_no_status_explains_it(
        string statuses, int failed, string message, int unanswered)
    {
        var (reader, results) = (new SiegeReader(), new ToolResults());
        var answers = statuses.Split(' ');
        foreach (var status in answers)
            reader.Read(Encoding.UTF8.GetBytes($"HTTP/1.1,{status},  0.00,      3,/a,0,2026-12-23"), results);

        reader.ReadMessage(Encoding.UTF8.GetBytes(message), results);
        reader.ReadMessage(Encoding.UTF8.GetBytes($"Failed transactions:\t  {failed}"), results);
        reader.End(results);

        var stats = results.ToStats(Duration.FromSeconds(1));
        Assert.Equal(answers.Length + unanswered, stats.Requests);
        Assert.Equal(unanswered, stats.ErrorKinds.Sum(one => one.Kind == "no answer" ? one.Count : 0));
    }

    [Fact]
    public void JMeter_tells_each_sample_but_a_transaction_is_no_request()
    {
        var stats = Read(new JMeterReader(null), """
            1000,12,Home,200,OK,U1,true,,120,2,2
            1010,7,Cart,503,"Busy, try later",U1,false,,90,2,2
            1020,3,Pay,200,OK,U1,false,No receipt,90,2,2
            1030,0,Home,Non HTTP response code: java.net.ConnectException,Refused,U2,false,,0,2,2
            1000,22,Buy,,"Number of samples in transaction : 3, number of failing samples : 2",U1,false,,300
            """);

        Assert.Equal((4, 3, 300), (stats.Requests, stats.Errors, stats.BytesReceived));
        Assert.Equal(
            ["assertion failed", "java.net.ConnectException", "status 503"],
            stats.ErrorKinds.Select(k => k.Kind));
        Assert.Equal((1, 2), (stats.Succeeded.Count, stats.Failed.Count));
    }

    [Fact]
    public void A_transaction_of_JMeter_that_is_the_only_line_of_its_samples_counts_them()
    {
        var stats = Read(new JMeterReader(null), """
            timeStamp,elapsed,responseCode,responseMessage,threadName,success,bytes
            100,5,200,OK,U1,true,20
            120,13,503,"Number of samples in transaction : 4, number of failing samples : 1",U1,false,592
            146,8,200,"Number of samples in transaction : 4, number of failing samples : 0",U1,true,939
            """);

        Assert.Equal((9, 1, 1551), (stats.Requests, stats.Errors, stats.BytesReceived));
        Assert.Equal([new ErrorCount("status 503", 1)], stats.ErrorKinds);
        Assert.Equal((2, 1), (stats.Succeeded.Count, stats.Failed.Count));
    }

    [Fact]
    public void JMeter_can_name_its_columns()
    {
        var stats = Read(new JMeterReader(null), """
            timeStamp,elapsed,label,responseCode,success,bytes
            1797998492000,12,Items,200,true,120
            """);

        Assert.Equal((1, 0, 120), (stats.Requests, stats.Errors, stats.BytesReceived));
    }

    [Fact]
    public void K6_tells_each_request_among_other_metrics()
    {
        var stats = Read(new K6Reader(null), """
            metric_name,timestamp,metric_value,error,error_code,expected_response,method,name,status
            http_reqs,1797998492,1.000000,,1503,false,GET,http://t/a,503
            http_req_duration,1797998492,0.627685,,1503,false,GET,http://t/a,503
            data_received,1797998492,95.000000,,,,,,
            http_req_duration,1797998492,2.5,,,true,GET,http://t/a,200
            http_req_duration,1797998492,0,"Get ""http://t/a"": dial: connection refused",1212,false,GET,,0
            """);

        Assert.Equal((3, 2, 95), (stats.Requests, stats.Errors, stats.BytesReceived));
        Assert.Equal(
            [new ErrorCount("connection refused", 1), new ErrorCount("status 503", 1)], stats.ErrorKinds);
        Assert.Equal((1, 1), (stats.Succeeded.Count, stats.Failed.Count));
    }

    [Fact]
    public void K6_tells_grpc_calls_and_websockets_too()
    {
        var stats = Read(new K6Reader(null), """
            metric_name,timestamp,metric_value,check,error,error_code,expected_response,method,status,url
            grpc_req_duration,1798009961,5.410347,,,,,Hello,0,127.0.0.1:18091/t.Greeter/Hello
            grpc_req_duration,1798009961,0.838078,,,,,Hello,5,127.0.0.1:18091/t.Greeter/Hello
            ws_sessions,1798009961,1.000000,,,,,,101,ws://127.0.0.1:18092/
            ws_connecting,1798009961,1.979405,,,,,,101,ws://127.0.0.1:18092/
            ws_connecting,1798009961,9.492247,,,,,,200,ws://127.0.0.1:18090/items
            ws_connecting,1798009961,1.109006,,,,,,,ws://127.0.0.1:1/
            """);

        Assert.Equal((5, 3), (stats.Requests, stats.Errors));
        Assert.Equal(["grpc status 5", "no connection", "status 200"], stats.ErrorKinds.Select(k => k.Kind));
        Assert.Equal((2, 2), (stats.Succeeded.Count, stats.Failed.Count));
    }

    [Fact]
    public void K6_is_read_by_the_status_if_the_script_leaves_out_columns()
    {
        var stats = Read(new K6Reader(null), """
            metric_name,timestamp,metric_value,method,status,extra_tags,metadata
            http_req_duration,1798009918,8.236737,GET,200,"a=b,c",
            http_req_duration,1798009918,1.2,GET,503,,
            http_req_duration,1798009918,0.000000,GET,0,,
            """);

        Assert.Equal((3, 2), (stats.Requests, stats.Errors));
        Assert.Equal(["other", "status 503"], stats.ErrorKinds.Select(k => k.Kind));
    }

    [Fact]
    public void Autocannon_tells_sums_and_percentiles()
    {
        var stats = Read(new AutocannonReader(null), """
            {"errors":3,"timeouts":1,"statusCodeStats":{"200":{"count":2612},"503":{"count":291}},
            "latency":{"max":27,"p50":0,"p90":1,"p97_5":5,"p99":7,"p99_9":23},
            "requests":{"total":2903},"throughput":{"total":231381}}
            """);

        Assert.Equal((2906, 294, 231_381), (stats.Requests, stats.Errors, stats.BytesReceived));
        Assert.Equal(["connection failed", "status 503", "timeout"], stats.ErrorKinds.Select(k => k.Kind));
        Assert.Equal(2903, stats.Latency.Count);
        AssertNear(7, stats.Latency.Quantile(990_000));
    }

    [Fact]
    public void Artillery_tells_sums_and_percentiles()
    {
        var stats = Read(new ArtilleryReader(), """
            {
              "aggregate": {
                "counters": {
                  "http.requests": 64, "http.codes.503": 7, "http.codes.200": 54, "errors.ECONNREFUSED": 3,
                  "http.downloaded_bytes": 183, "plugins.metrics-by-endpoint./items.codes.503": 7
                },
                "summaries": {
                  "http.response_time": { "max": 32, "count": 61, "p50": 4, "p95": 8.9, "p99": 10.9 }
                }
              }
            }
            """);

        Assert.Equal((64, 10, 183), (stats.Requests, stats.Errors, stats.BytesReceived));
        Assert.Equal(["ECONNREFUSED", "status 503"], stats.ErrorKinds.Select(k => k.Kind));
        Assert.Equal(61, stats.Latency.Count);
        AssertNear(8.9, stats.Latency.Quantile(950_000));
    }

    [Fact]
    public void Lines_of_results_add_up()
    {
        var stats = Read(new ResultLines(), """
            { "requests": 3, "errors": { "timeout": 1 }, "bytes": 2048, "latenciesMs": [12.5, 14.1] }

            { "latenciesMs": [[0.8, 250], [0.9, 110]], "failedMs": [2000] }
            """);

        Assert.Equal((363, 1, 2048), (stats.Requests, stats.Errors, stats.BytesReceived));
        Assert.Equal((362, 1), (stats.Succeeded.Count, stats.Failed.Count));
    }

    [Fact]
    public void Latencies_that_are_not_told_apart_are_shared_evenly()
    {
        var stats = Read(new ResultLines(), """
            { "requests": 100, "errors": { "status": 20 }, "latenciesMs": [[1, 50], [2, 50]] }
            """);

        Assert.Equal([40, 40], stats.Succeeded.Buckets.Select(bucket => bucket.Count));
        Assert.Equal([10, 10], stats.Failed.Buckets.Select(bucket => bucket.Count));
    }

    [Theory]
    [InlineData("{ \"request\": 3 }", "line 1 is not a line of results: ")]
    [InlineData("\nabc", "line 2 is not a line of results: ")]
    [InlineData("{ \"requests\": -3 }", "line 1 has a negative number")]
    [InlineData("{ \"latenciesMs\": [\"1ms\"] }",
        "line 1 has a latency that is neither a number of milliseconds nor [milliseconds, count]")]
    public void A_wrong_line_of_results_is_told_with_its_place(string text, string fault)
    {
        var results = new ToolResults();
        ResultFile.Read(new MemoryStream(Encoding.UTF8.GetBytes(text)), results);

        Assert.StartsWith(fault, results.Fault, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(LoadTool.Ab, "Complete requests: 7\n-1e999,3")]
    [InlineData(LoadTool.Ab, "Complete requests: 7\n-1e12,3")]
    [InlineData(LoadTool.Ab, "Complete requests: 1e30")]
    [InlineData(LoadTool.Hey, "all 1e30 1e30")]
    [InlineData(LoadTool.K6, "metric_name,metric_value\ndata_received,1e30")]
    [InlineData(LoadTool.K6, "metric_name,timestamp,metric_value\nown,1,1e300\nown,-1,NaN\nvus,1e15,1e15")]
    [InlineData(LoadTool.Locust, "{\"at\":1e300,\"users\":-1,\"bytes\":-1,\"ms\":[null,-1,1e99]}")]
    [InlineData(LoadTool.Autocannon, "{\"errors\": 1e30}")]
    public void A_number_that_no_tool_measures_counts_as_none(LoadTool tool, string text) =>
        AssertAccepted(tool, text);

    [Fact]
    public void Any_results_make_numbers_that_a_worker_accepts()
    {
        string[] words =
        [
            "answer ", "errors ", "all ", "{", "}", "\"errors\": {\"a\": 9}", "\"requests\":", "[[1, 3]]",
            "-1", "5",
            "99999999999999999999", "1e999", ",", ",200,", ":", "\n", "\"", "HTTP/1.1", "http_req_duration,",
            "metric_name,metric_value,status", "Complete requests: 7\n", "100,3\n", "\"latenciesMs\":",
            "\"aggregate\":",
            "\"counters\":", "\"summaries\":", "\"http.requests\":", "timeStamp,elapsed,success\n", "é\0",
            "Complete requests: ", "data_received,", "dropped_iterations,", "checks,", "timeouts ",
            "exception ", "seconds ", "runs ", "cut ", " ", "1e15", "Total of ", " requests completed",
            "(Connect: ", "Failed transactions:", "Transactions:", "running (1m02.5s), 1 and ",
            " interrupted iterations", "time=\"\" level=error msg=", " executor=", "a b ERROR c ",
            "metric_name,timestamp,metric_value\n", "vus,", "own,", "1,1,", "{\"ms\":[null,-1,1e99]",
            ",\"users\":", ",\"passed\":", ",\"at\":",
        ];
        var texts = Gen.Int[0, words.Length - 1].Select(i => words[i]).List[0, 30].Select(string.Concat);
        Gen.Select(Gen.Enum<LoadTool>(), texts).Sample(AssertAccepted, iter: 3000);
    }

    private static void AssertAccepted(LoadTool tool, string text)
    {
        var now = new WallTime(TimeProvider.System.GetUtcNow().ToUnixTimeMilliseconds());
        var details = ToolRules.TellsDetails(tool) ? new ScriptDetails(now) : null;
        var run = ToolRuns.Of(tool);
        var results = new ToolResults(ToolAdapter.Of(tool).NewResults(run, now).Facts.Plan)
        {
            Details = details,
        };
        var reader = ToolAdapter.Of(tool).NewReader(run);
        foreach (var line in text.Split('\n').Select(Encoding.UTF8.GetBytes))
        {
            reader.Read(line, results);
            reader.ReadMessage(line, results);
        }

        reader.End(results);
        var load = new MeasuredLoad(results.Review(Duration.Zero).AtEnd(isWhole: true));
        var numbers = WorkloadNumbers.Of(load);
        Assert.True(numbers.TryRead(out _, out var error), error);
    }

    private static AttemptStats Read(ResultReader reader, string text, int shown = 0)
    {
        var results = new ToolResults();
        var others = text.Split('\n').Count(line => !reader.Read(Encoding.UTF8.GetBytes(line), results));
        Assert.Equal(shown, others);
        reader.End(results);
        Assert.Null(results.Fault);
        return results.ToStats(Duration.FromSeconds(1));
    }

    private static void AssertNear(double milliseconds, Duration latency) =>
        Assert.InRange(latency.Nanoseconds / 1e6, milliseconds * 0.996, milliseconds * 1.004);
}
