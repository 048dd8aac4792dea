using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results;
using Hyperscale.Det.Results.Tools.Counts;
using Hyperscale.Det.Results.Tools.Outputs;

namespace Hyperscale.Det.Tests.Core.Results.Tools;

/// <summary>What the errors and latencies of each tool count as.</summary>
public sealed class ToolOutputTests
{
    private static readonly ToolRequest Request = new("GET /", At: 0, Error: null, Milliseconds: 30);

    private readonly ToolResults _results = new();

    private AttemptStats Stats => _results.ToStats(Duration.FromSeconds(1));

    [Theory]
    [InlineData("399", "", null, null, true)]
    [InlineData("400", "", null, "status 400", true)]
    [InlineData("404", "", true, null, true)]
    [InlineData("200", "", false, "status 200", true)]
    [InlineData("0", "request timeout", false, "request timeout", true)]
    [InlineData("0", "dial: connection refused", false, "connection refused", false)]
    public void A_request_of_k6_has_a_latency_only_after_an_answer_or_a_timeout(
        string status, string message, bool? isExpected, string? error, bool hasLatency)
    {
        var judged = K6Output.JudgeHttp(Request, status, message, isExpected);

        Assert.Equal((error, hasLatency), (judged.Error, judged.Milliseconds is not null));
    }

    [Theory]
    [InlineData(20, "302", 1, 30)]
    [InlineData(0, "302", 1, 30)]
    [InlineData(0, "302", 2, 0)]
    [InlineData(20, "304", 1, 0)]
    [InlineData(200, "303", 3, 0)]
    public void Redirects_of_a_script_count_if_it_gets_nothing_else_or_they_begin_late_and_last(
        int before, string status, int oneIn, int counted)
    {
        var results = new ToolResults { Details = new ScriptDetails(started: default) };
        var later = Enumerable.Range(0, 30).Select(index => index % oneIn == 0 ? status : "200");

        foreach (var answer in Enumerable.Repeat("200", before).Concat(later))
            results.Add(K6Output.JudgeHttp(Request, answer, error: "", isExpected: true));

        Assert.Equal(counted, Assert.Single(results.ToStats(ran: default).Steps).ScriptRedirects);
    }

    [Fact]
    public void Each_protocol_of_k6_has_its_own_good_status()
    {
        Assert.Null(K6Output.JudgeGrpc(Request, "0").Error);
        Assert.Equal("grpc status 14", K6Output.JudgeGrpc(Request, "14").Error);
        Assert.Null(K6Output.JudgeWebSocket(Request, "101").Error);
        Assert.Equal("status 200", K6Output.JudgeWebSocket(Request, "200").Error);
        Assert.Null(K6Output.JudgeWebSocket(Request, "0").Milliseconds);
    }

    [Theory]
    [InlineData(true, "500", "", null, true)]
    [InlineData(false, "500", "", "status 500", true)]
    [InlineData(false, "200", "OK", "assertion failed", true)]
    [InlineData(false, "200", "Embedded resource download error", "embedded file failed", true)]
    [InlineData(false, "Non HTTP response code: SocketTimeoutException", "", "SocketTimeoutException", true)]
    [InlineData(false, "Non HTTP response code: ConnectException", "", "ConnectException", false)]
    public void A_sample_of_JMeter_has_a_latency_only_after_an_answer_or_a_timeout(
        bool isSuccess, string code, string message, string? error, bool hasLatency)
    {
        var judged = new JMeterSample(isSuccess, code, message).Judge(Request);

        Assert.Equal((error, hasLatency), (judged.Error, judged.Milliseconds is not null));
    }

    [Fact]
    public void A_failed_transaction_of_JMeter_has_at_least_one_error_and_one_latency()
    {
        new JMeterSample(false, "200", "").AddTransaction(Request, samples: 3, failedSamples: 0, _results);

        AssertCounts(requests: 3, succeeded: 0, failed: 1, new ErrorCount("assertion failed", 1));
    }

    [Fact]
    public void Only_the_failed_connections_of_ab_add_to_its_complete_requests()
    {
        var output = new AbOutput(null)
        {
            Complete = 10,
            Bytes = 1,
            ReceiveFailures = 2,
            ConnectFailures = 3,
        };
        output.Percentiles.Add((100, 5));

        output.AddTo(_results);

        AssertCounts(requests: 13, succeeded: 8, failed: 0, new("connect", 3), new("receive", 2));
    }

    [Fact]
    public void No_request_of_ab_has_succeeded_if_it_got_no_byte()
    {
        var output = new AbOutput(null) { Complete = 10, Bytes = 0 };
        output.Percentiles.Add((100, 5));

        output.AddTo(_results);

        AssertCounts(requests: 10, succeeded: 0, failed: 0, new ErrorCount("connection closed", 10));
    }

    [Fact]
    public void A_bad_status_of_autocannon_does_not_count_again_as_an_unexpected_body()
    {
        var output = new AutocannonOutput(
            Answers: 10, Errors: 3, Timeouts: 1, Mismatches: 5, [("200", 6), ("500", 4)], [(100, 5)]);

        output.AddTo(_results, timeoutMilliseconds: 10_000);

        AssertCounts(
            requests: 13, succeeded: 5, failed: 6,
            new("connection failed", 2), new("status 500", 4), new("timeout", 1), new("unexpected body", 1));
        Assert.Equal(Duration.FromSeconds(10), Stats.Failed.Max);
    }

    [Fact]
    public void Errors_of_Artillery_count_for_requests_only_as_far_as_answers_are_missing()
    {
        var output = new ArtilleryOutput(
            Requests: 10, [("200", 7), ("500", 1)], [("ECONNRESET", 5), ("Failed capture or match", 2)],
            [(100, 5)], Timed: 8);

        output.AddTo(_results);

        AssertCounts(
            requests: 10, succeeded: 6, failed: 2,
            new("ECONNRESET", 2), new("check failed", 1), new("status 500", 1));
    }

    [Fact]
    public void A_timeout_of_hey_counts_with_its_time_and_an_unlisted_answer_is_no_error()
    {
        var output = new HeyOutput(timeoutMilliseconds: 20_000);

        output.AddAnswer("200", 5, _results);
        output.AddErrors("Get \"http://h\": deadline exceeded (Client.Timeout exceeded)", 2, _results);
        output.AddTotal(7, _results);

        AssertCounts(requests: 7, succeeded: 1, failed: 2, new ErrorCount("timeout", 2));
        Assert.Equal(Duration.FromSeconds(20), Stats.Failed.Min);
    }

    [Theory]
    [InlineData(true, 3)]
    [InlineData(false, 4)]
    public void Failures_of_siege_without_a_line_got_no_answer(bool failsDenials, long unanswered)
    {
        var output = new SiegeOutput { Failed = 5, FailsDenials = failsDenials };

        output.AddAnswer("403", 5, _results);
        output.AddAnswer("503", 5, _results);
        output.End(_results);

        AssertCounts(
            requests: 2 + unanswered, succeeded: 0, failed: 2,
            new("no answer", unanswered), new("status 403", 1), new("status 503", 1));
    }

    [Fact]
    public void A_line_without_a_total_has_as_many_requests_as_answers_and_errors()
    {
        new OwnOutput(Requests: null, [("refused", 2)], Answered: [(5, 3)], Failed: [(9, 1)]).AddTo(_results);

        AssertCounts(requests: 5, succeeded: 3, failed: 1, new ErrorCount("refused", 2));
    }

    /// <param name="succeeded">How many latencies count as those of successes.</param>
    private void AssertCounts(long requests, long succeeded, long failed, params ErrorCount[] errors)
    {
        var stats = Stats;
        Assert.Equal(requests, stats.Requests);
        Assert.Equal((succeeded, failed), (stats.Succeeded.Count, stats.Failed.Count));
        Assert.Equal(errors, stats.ErrorKinds);
        Assert.Equal(errors.Sum(error => error.Count), stats.Errors);
    }
}
