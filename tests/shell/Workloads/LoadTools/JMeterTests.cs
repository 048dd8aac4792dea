using System.Text;
using CsCheck;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results;
using Hyperscale.Det.Results.Tools.Counts;
using Hyperscale.Det.Shell.Load.WorkloadPipe;
using Hyperscale.Det.Shell.Workloads.LoadTools;

namespace Hyperscale.Det.Tests.Shell.Workloads.LoadTools;

/// <summary>The rows follow the source of JMeter 5: <c>CSVSaveService</c> writes a sample and then its
/// sub-results, and <c>TransactionSampler</c> adds up a transaction.</summary>
public sealed class JMeterTests
{
    private static readonly string[] Messages = ["OK", "Busy, later", "two\nlines", "a \"b\"\r\n1,2,3\n"];

    private static readonly Gen<Sample> Samples =
        from milliseconds in Gen.Int[1, 5]
        from status in Gen.Bool.Select(isGood => isGood ? 200 : 500)
        from message in Gen.Int[0, Messages.Length - 1].Select(i => Messages[i])
        from redirects in Gen.Int[0, 2]
        select new Sample(milliseconds, status, message, redirects);

    private enum Grouping { None, Transaction, ParentSample }

    [Fact]
    public void Each_sample_counts_once_with_or_without_its_sub_results() =>
        Gen.Select(Gen.Select(Gen.Enum<Grouping>(), Samples.List[1, 3]).List[1, 5], Gen.Bool).Sample(
            (groups, hasSubResults) =>
            {
                var stats = Read(FileOf(groups, hasSubResults), null);

                var all = groups.SelectMany(group => group.Item2).ToList();
                Assert.Equal(
                    (all.Count, all.Count(sample => sample.Status != 200), all.Sum(sample => sample.Bytes)),
                    (stats.Requests, stats.Errors, stats.BytesReceived));
            },
            iter: 2000);

    [Fact]
    public void A_timeout_counts_with_what_was_waited()
    {
        var stats = Read("9,2000,A,Non HTTP response code: java.net.SocketTimeoutException,,T,false", null);

        Assert.Equal(Duration.FromSeconds(2), stats.Failed.Max);
    }

    [Fact]
    public void The_result_names_what_a_plan_overrides_and_the_errors_of_its_scripts()
    {
        var plan = Path.GetTempFileName();
        try
        {
            File.WriteAllText(plan, "<stringProp>${__P(url)}</stringProp><stringProp>3</stringProp>");
            var run = ToolRuns.Of(LoadTool.JMeter);
            var stats = Read(
                "1,1,A,200,OK,T 1-1,true\n1,1,A,200,OK,T 1-2,true\n1,1,A,200,OK,T 1-3,true",
                run with { Spec = run.Spec with { Script = plan } },
                "2026-01-02 03:04:05,678 ERROR o.a.j.e.JSR223PostProcessor: Problem in JSR223 script, Pay");

            Assert.Equal(
                [
                    new NoteCount("JMeter logged an error: Problem in JSR223 script, Pay", 1),
                    new NoteCount("the test plan overrides vus of the job file; use ${__P(vus)} in it", 0),
                    new NoteCount("the test plan ran more threads than vus of the job file", 0),
                ],
                stats.Notes);
        }
        finally
        {
            File.Delete(plan);
        }
    }

    [Theory]
    [InlineData("false", 0)]
    [InlineData("true", 1)]
    public void A_debug_sampler_is_no_request_and_a_parent_that_hides_one_is_named(string isParent, int notes)
    {
        var plan = Path.GetTempFileName();
        try
        {
            File.WriteAllText(plan, $"""
                <plan><hashTree><TransactionController>
                  <boolProp name="TransactionController.parent">{isParent}</boolProp></TransactionController>
                  <hashTree><DebugSampler testname="Vars" /><hashTree /></hashTree></hashTree></plan>
                """);
            var run = ToolRuns.Of(LoadTool.JMeter);
            var stats = Read(
                "1,9,A,200,OK,T,true\n10,0,Vars,200,OK,T,true",
                run with { Spec = run.Spec with { Script = plan } });

            Assert.Equal(1, stats.Requests);
            Assert.Equal(
                notes, stats.Notes.Count(note => note.Text.Contains("miscounted", StringComparison.Ordinal)));
        }
        finally
        {
            File.Delete(plan);
        }
    }

    private static AttemptStats Read(string text, ToolConfig? run, string message = "")
    {
        var (reader, results) = (new JMeterReader(run), new ToolResults());
        foreach (var line in text.Split('\n')) reader.Read(Encoding.UTF8.GetBytes(line), results);
        reader.ReadMessage(Encoding.UTF8.GetBytes(message), results);
        reader.End(results);
        Assert.Null(results.Fault);
        return results.ToStats(Duration.Zero);
    }

    private static string FileOf(List<(Grouping, List<Sample>)> groups, bool hasSubResults)
    {
        var file = "timeStamp,elapsed,label,responseCode,responseMessage,threadName,success,bytes\n";
        var now = 1000;
        foreach (var (grouping, samples) in groups)
        {
            var failed = samples.Count(sample => sample.Status != 200);
            var transaction = Row(
                now, samples.Sum(sample => sample.Time), "Buy", failed > 0 ? 500 : 200,
                $"Number of samples in transaction : {samples.Count}, number of failing samples : {failed}",
                samples.Sum(sample => sample.Bytes));
            var rows = "";
            foreach (var sample in samples)
            {
                rows += Row(now, sample.Time, "Get", sample.Status, sample.Message, sample.Bytes);
                for (var hop = 0; hasSubResults && sample.Redirects > 0 && hop <= sample.Redirects; hop++)
                {
                    rows += Row(
                        now + (hop * sample.Each), sample.Each, $"Get-{hop}",
                        hop < sample.Redirects ? 302 : sample.Status, sample.Message, 100);
                }

                now += sample.Time;
            }

            file += grouping switch
            {
                Grouping.None => rows,
                Grouping.Transaction => rows + transaction,
                Grouping.ParentSample => transaction + (hasSubResults ? rows : ""),
            };
        }

        return file;
    }

    private static string Row(int begin, int time, string label, int status, string message, int bytes) =>
        $"{begin},{time},{label},{status},\"{message.Replace("\"", "\"\"", StringComparison.Ordinal)}\","
        + $"T 1-1,{(status < 400 ? "true" : "false")},{bytes}\n";

    private sealed record Sample(int Each, int Status, string Message, int Redirects)
    {
        public int Time => Each * (1 + Redirects);

        public int Bytes => 100 * (1 + Redirects);
    }
}
