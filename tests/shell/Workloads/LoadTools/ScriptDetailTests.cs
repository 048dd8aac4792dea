using System.Text;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results;
using Hyperscale.Det.Results.Tools.Counts;
using Hyperscale.Det.Shell.Load.WorkloadPipe;
using Hyperscale.Det.Shell.Workloads.LoadTools;

namespace Hyperscale.Det.Tests.Shell.Workloads.LoadTools;

/// <summary>Steps, checks, metrics and timelines. The lines are those of k6 1.2 and of our script in Locust,
/// shortened. Those of JMeter follow the documented format of JMeter 5.</summary>
public sealed class ScriptDetailTests
{
    private const string Columns =
        "metric_name,timestamp,metric_value,check,group,method,name,service,status,url,scenario\n";

    // In the lines, ~ stands for the first digits of a time stamp, and the tool starts at ~0000.
    private const long Start = 1_798_505_970_000;

    private static readonly ToolConfig K6 = ToolRuns.Of(LoadTool.K6);

    [Theory]
    [InlineData("http://ann:pw@shop:80/v2/items/17?token=a b/c#top", "GET /v2/items/:id")]
    [InlineData("ann:pw@shop/oauth2/token", "GET /oauth2/token")]
    [InlineData("https://shop?key=1", "GET /")]
    [InlineData("/a/0b9c1d2e-aaaa-bbbb-cccc-ddddeeeeffff/b;jsessionid=x", "GET /a/:id/b")]
    [InlineData("/reset/eyJhbGciOiJIUzI.QWxhZGRpbjp/aB3xK9", "GET /reset/:id/:id")]
    [InlineData("/users/ann%40shop.example/order-7/${}/3.json", "GET /users/:id/:id/:id/:id")]
    [InlineData("/recently-viewed-products/[id]", "GET /recently-viewed-products/[id]")]
    [InlineData("Step 1/3: logged in?", "Step 1/3: logged in?")]
    [InlineData("page - https://shop/cart/5?sid=1", "page - /cart/:id")]
    [InlineData("search?q=secret", "search")]
    public void A_name_has_no_host_query_or_id(string text, string name) =>
        Assert.Equal(name, RowName.Of("GET", text));

    [Fact]
    public void K6_has_a_step_for_each_name_in_each_group()
    {
        var stats = Read(K6, Columns + """
            http_req_duration,~1000,2,,,GET,http://t/items/1,,200,http://t/items/1
            http_req_duration,~1000,2,,,GET,http://t/items/2,,503,http://t/items/2
            http_req_duration,~1000,2,,::buy::card,POST,pay,,200,pay
            http_req_failed,~1000,0
            grpc_req_duration,~1000,2,,,Get,/shop.v1beta1.Stock/Get,shop.v1beta1.Stock,5,t:1/x
            ws_connecting,~1000,2,,,,,,101,ws://t/rooms/1?token=secret
            http_req_duration,~1000,2,,,POST,other,,200,other
            checks,~1000,0,paid,::buy,,,,,
            """);

        Assert.Equal(
            [
                ("GET /items/:id", 2, 1), ("buy::card::pay", 1, 0), ("/shop.v1beta1.Stock/Get", 1, 1),
                ("WS /rooms/:id", 1, 0), ("other (script)", 1, 0),
            ],
            RowsOf(stats));
        Assert.Equal([new CheckCount("buy", "paid", 0, 1)], stats.Checks);
    }

    [Fact]
    public void Each_step_knows_its_host_unless_it_has_several()
    {
        var k6 = ReadResults(K6, Columns + """
            http_req_duration,~1000,2,,,GET,http://a/,,200,http://a/
            http_req_duration,~1000,2,,,GET,http://ab/,,200,http://ab/
            http_req_duration,~1000,2,,,GET,https://user:secret@b:8443/x?y,,200,https://user:secret@b:8443/x?y
            http_req_duration,~1000,2,,,POST,pay,,200,pay
            """);
        var locust = ReadResults(ToolRuns.Of(LoadTool.Locust), """
            {"at":~1400,"name":"GET /items","origin":"http://a:81","ms":[1.5]}
            """);

        Assert.Equal([new("GET /", ""), new StepOrigin("GET /x", "https://b:8443")], k6.Details!.Origins);
        Assert.Equal([new StepOrigin("GET /items", "http://a:81")], locust.Details!.Origins);
    }

    [Fact]
    public void Names_beyond_the_limit_count_as_other_and_known_names_go_on()
    {
        var rows = Enumerable.Range(0, 200)
            .Select(i => $"http_req_duration,~1000,2,,,GET,n{i % 100},,200,\nown{i % 100},~1000,1");
        var stats = Read(K6, Columns + string.Join('\n', rows));

        Assert.Equal((64, 64), (stats.Steps.Count, stats.Metrics.Count));
        Assert.All(stats.Steps.SkipLast(1), step => Assert.Equal(2, step.Requests));
        Assert.Equal(("other", 74, 0), RowsOf(stats)[^1]);
        Assert.Equal("other", stats.Metrics[^1].Name);
    }

    [Fact]
    public void Late_results_count_at_their_own_time()
    {
        var stats = Read(K6, Columns + """
            http_req_duration,~1500,500,,,GET,a,,200,
            http_req_duration,~3500,2,,,GET,a,,503,
            vus,~2000,4
            dropped_iterations,~2100,1
            http_req_duration,~1900,2,,,GET,b,,200,
            vus,~3000,2
            """);

        Assert.Equal((new WallTime(Start + 1000), 0), (stats.Began, stats.Users));
        Assert.Equal(
            [(2, 0, 0, 4000), (0, 0, 1, 2000), (1, 1, 0, 1000)],
            stats.Timeline.Intervals.Select(at => (at.Requests, at.Errors, at.Dropped, at.UserMilliseconds)));
        Assert.Equal("status 503", Assert.Single(stats.Timeline.ErrorKinds).Kind);
        Assert.Equal([1, 0, 1], stats.Steps[0].Timeline.Intervals.Select(at => at.Requests));
    }

    [Fact]
    public void A_value_that_the_histogram_cannot_hold_marks_its_metric_and_keeps_the_sum()
    {
        var stats = Read(K6, Columns + """
            http_req_waiting,~1000,2
            http_req_own,~1000,2.5
            balance,~1000,-3
            size,~1000,1000000000
            group_duration,~1000,7,,::buy
            """);

        Assert.Equal(
            [
                ("http_req_own", 2500, false), ("balance", -3000, true), ("size", 1_000_000_000_000, true),
                ("group_duration::buy", 7000, false),
            ],
            stats.Metrics.Select(metric => (metric.Name, metric.Thousandths, metric.IsClamped)));
        Assert.EndsWith(": balance, size", Assert.Single(stats.Notes).Text, StringComparison.Ordinal);
    }

    [Fact]
    public void An_infinite_value_leaves_no_figure_but_the_count()
    {
        var metric = Assert.Single(Read(K6, $"{Columns}own,~1000,1\nown,~1000,+Inf").Metrics);

        Assert.Equal((2, true, true), (metric.Values.Count, metric.IsClamped, metric.IsSumClamped));
    }

    [Fact]
    public void Long_names_that_differ_at_their_end_stay_apart()
    {
        var (a, b) = (RowName.Of(new string('x', 200) + "a"), RowName.Of(new string('x', 200) + "b"));

        Assert.NotEqual(a, b);
        Assert.Equal(a, NamedCounts.Own(a));
    }

    [Theory]
    [InlineData("checks,~1000,1,ok", "", true)]
    [InlineData("own,~1000,1", "", true)]
    [InlineData("metric_name,~1000,1", "", true)]
    [InlineData("own,~1000,1,,::setup account", "", true)]
    [InlineData("own,~1000,1,,::setup,,,,,,default", "", true)]
    [InlineData("group_duration,~1000,1,,::a", "", false)]
    [InlineData("own,~1000,1,,::setup\nchecks,~1000,1,ok,::teardown", "", false)]
    [InlineData("own,~1000,1\nchecks,~1000,0,ok", "", false)]
    [InlineData("checks,~1000,1,ok", "level=error msg=broken executor=constant-vus", false)]
    [InlineData("checks,~1000,1,ok", "level=warning msg=\"Request Failed\" error=\"invalid URL\"", false)]
    public void A_script_without_requests_must_show_that_it_works(string rows, string log, bool works) =>
        Assert.Equal(
            works,
            Read(K6, $"{Columns}{rows}\niteration_duration,~1000,1\niterations,~1000,1", $"time=\"\" {log}")
                .WorksWithoutRequests);

    [Fact]
    public void A_script_whose_runs_hang_does_not_work_without_requests() => Assert.False(
        Read(K6, Columns + "own,~1000,1", "running (31.0s), 0/2 VUs, 0 complete and 2 interrupted iterations")
            .WorksWithoutRequests);

    [Fact]
    public void A_script_whose_log_is_hidden_needs_requests() => Assert.False(
        Read(ToolRuns.Of(LoadTool.K6, "--log-output=none"), Columns + "own,~1000,1\niterations,~1000,1")
            .WorksWithoutRequests);

    [Fact]
    public void Locust_has_steps_checks_and_users()
    {
        var stats = Read(ToolRuns.Of(LoadTool.Locust), """
            {"at":~1000,"users":0}
            {"at":~1400,"name":"GET /items/1?a=b","error":null,"bytes":30,"ms":[1.5,2.5]}
            {"at":~1500,"name":"POST pay","error":"ConnectionRefusedError","bytes":0,"ms":[null]}
            {"name":"POST pay","failed":1}
            {"at":~1500,"users":4}
            """);

        Assert.Equal([("GET /items/:id", 2, 0), ("POST pay", 1, 1)], RowsOf(stats));
        Assert.Equal((30, 30, 2), (stats.BytesReceived, stats.Steps[0].BytesReceived, stats.Timed));
        Assert.Equal([new CheckCount("POST pay", "catch_response", 0, 1)], stats.Checks);
        Assert.Equal(2000, Assert.Single(stats.Timeline.Intervals).UserMilliseconds);
    }

    [Fact]
    public void JMeter_has_steps_transactions_and_checks_for_the_labels_with_assertions()
    {
        var plan = Path.GetTempFileName();
        try
        {
            File.WriteAllText(plan, """
                <jmeterTestPlan><hashTree>
                  <HTTPSamplerProxy testname="Home"/>
                  <hashTree><ResponseAssertion enabled="false"/><hashTree/></hashTree>
                  <TransactionController testname="Buy"/>
                  <hashTree>
                    <HTTPSamplerProxy testname="Pay"/><hashTree/><ResponseAssertion/><hashTree/>
                  </hashTree>
                </hashTree></jmeterTestPlan>
                """);
            var run = ToolRuns.Of(LoadTool.JMeter);
            var stats = Read(run with { Spec = run.Spec with { Script = plan } }, """
                ~1000,10,Home,200,OK,T1,true,,9,1,1
                ~1010,10,Home-1,200,OK,T1,true,,9,1,1
                ~1020,10,Pay,200,OK,T1,true,,9,1,1
                ~1030,10,Pay,200,OK,T1,false,"No receipt, sorry",9,1,1
                ~1020,20,Buy,,"Number of samples in transaction : 2, number of failing samples : 1",T1,false
                ~1100,30,Buy,,"Number of samples in transaction : 2, number of failing samples : 1",T1,false
                """);

            Assert.Equal([("Home", 1, 0), ("Home-1", 1, 0), ("Pay", 2, 1), ("Buy", 2, 1)], RowsOf(stats));
            Assert.Equal([new("Pay", "assertions", 1, 1), new("Buy", "assertions", 0, 1)], stats.Checks);
            Assert.Equal(("Buy", 50_000), (Assert.Single(stats.Metrics).Name, stats.Metrics[0].Thousandths));
            Assert.Equal(130, Assert.Single(stats.Timeline.Intervals).UserMilliseconds);
        }
        finally
        {
            File.Delete(plan);
        }
    }

    private static List<(string Name, long Requests, long Errors)> RowsOf(AttemptStats stats) =>
        [.. stats.Steps.Select(step => (step.Name, step.Requests, step.Errors))];

    private static ToolResults ReadResults(ToolConfig run, string rows, string message = "")
    {
        var results = ToolAdapter.Of(run.Spec.Tool).NewResults(run, new WallTime(Start));
        var reader = ToolAdapter.Of(run.Spec.Tool).NewReader(run);
        results.Details!.SeeClock(new WallTime(Start + 9000));
        foreach (var line in rows.Replace("~", $"{Start / 10_000}", StringComparison.Ordinal).Split('\n'))
            reader.Read(Encoding.UTF8.GetBytes(line), results);
        reader.ReadMessage(Encoding.UTF8.GetBytes(message), results);
        reader.End(results);
        results.Details.End();
        return results;
    }

    private static AttemptStats Read(ToolConfig run, string rows, string message = "")
    {
        var stats = ReadResults(run, rows, message).Review(Duration.Zero).AtEnd(isWhole: false);
        var numbers = WorkloadNumbers.Of(new MeasuredLoad(stats));
        Assert.True(numbers.TryRead(out _, out var error), error);
        Assert.Equal(stats.Requests, stats.Steps.Sum(step => step.Requests));
        Assert.Equal(stats.Requests, stats.Timeline.Intervals.Sum(interval => interval.Requests));
        return stats;
    }
}
