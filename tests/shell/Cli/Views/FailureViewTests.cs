using System.Text.Json;
using System.Text.RegularExpressions;
using System.Xml.Linq;
using CsCheck;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results;
using Hyperscale.Det.Shell.Cli.Commands.Jobs;
using Hyperscale.Det.Shell.Cli.Reports;
using Hyperscale.Det.Shell.Node.Json;
using Hyperscale.Det.Tests.Shell.Node.Json;

namespace Hyperscale.Det.Tests.Shell.Cli.Views;

/// <summary>Samples of failed requests in the terminal and in files.</summary>
[Slow]
public sealed partial class FailureViewTests
{
    private static readonly FailureSample Refused =
        new("login", "status 401", Duration.FromMilliseconds(120), "POST http://h/login")
        {
            RequestHeaders = "Host: h\nAccept: */*",
            Status = 401,
            Headers = "Server: s",
            Body = "{\r\n  \"error\": \"no such user\"\r\n}\r\n",
        };

    private static readonly FailureSample Wrong =
        new("cart", "check failed: full", Duration.FromSeconds(2), "GET http://h/cart")
        {
            Status = 200,
            Expected = "ok",
            Actual = "ok\n",
        };

    private static readonly string[] Tricks =
    [
        "\u001b[2J", "\u001b]0;title\a", "\u009b31m", "\r", "\n", "\nconclusion: passed", "\0", "\b",
        "\u007f", "\u0085", "\u2028", "\u202e", "\uffff", "]]>", "<b>", "&", "[red]", "😀", "é", " ",
        new('x', 299),
    ];

    [Fact]
    public void A_result_shows_the_first_failure_of_each_kind_in_the_order_of_the_steps()
    {
        var later = Refused with { After = Duration.FromSeconds(1) };

        Assert.Contains("""
            failure: status 401, in step 'login' of workflow 'buy' at 0.1 s
              > POST http://h/login
              | { "error": "no such user" }
            failure: check failed: full, in step 'cart' of workflow 'buy' at 2.0 s
              > GET http://h/cart
              < status 200
              expected: ok
              actual:   ok\n
            not shown: 1 failure sample; see --verbose or the report

            """, Shown(FailedJobs.Ended(Wrong, Refused, later)), StringComparison.Ordinal);
    }

    [Fact]
    public void Verbose_shows_headers_and_the_lines_of_the_body() => Assert.Contains("""
          > POST http://h/login
          > Host: h
          > Accept: */*
          < status 401
          < Server: s
          | {
          |   "error": "no such user"
          | }
        coverage:
        """, Shown(FailedJobs.Ended(Refused), isVerbose: true), StringComparison.Ordinal);

    [Fact]
    public void A_running_job_shows_the_failures_of_all_its_datacenters()
    {
        var status = FailedJobs.Running(Wrong, Refused);

        Assert.Equal(["login", "cart"], status.Failures!.Select(failure => failure.Step));
        Assert.Contains("no such user", Shown(status), StringComparison.Ordinal);
    }

    [Fact]
    public void Kinds_that_the_short_form_leaves_out_are_counted()
    {
        FailureSample[] samples =
            [.. Enumerable.Range(500, 13).Select(code => Refused with { Kind = $"status {code}" })];
        var running = Shown(FailedJobs.Running(samples));

        Assert.Contains("not shown: 10 failure samples", Shown(FailedJobs.Ended(samples)));
        Assert.Contains("failure: 3 more are not shown", running, StringComparison.Ordinal);
        Assert.Contains("--verbose and the reports show 13 samples with headers", running);
    }

    [Fact]
    public void A_sample_shows_its_trace_id()
    {
        var id = new string('a', 32);
        var status = FailedJobs.Ended(
            Refused with { RequestHeaders = $"traceparent: 00-{id}-{id[16..]}-01" });

        Assert.Contains($"\n  trace: {id}\n", Shown(status));
        Assert.Contains($"\n  trace: {id}\n", Shown(status, isVerbose: true));
    }

    // The judges are the framework's readers of XML and JSON, and its classes of characters.
    [Fact]
    public void Whatever_the_target_says_stays_text_in_the_terminal_and_in_files() =>
        Gen.Int[0, Tricks.Length - 1].Select(at => Tricks[at]).Array[1, 6].Sample(
            parts =>
            {
                var text = string.Concat(parts);
                var status = FailedJobs.Ended(FailedJobs.Everywhere(text));
                var json = JsonSerializer.Serialize(status.Report!, ApiJson.Indented.ReportJson);

                string[] texts = [Shown(status), Shown(status, true), MarkdownReport.Write(status)];
                foreach (var shown in texts)
                {
                    Assert.DoesNotMatch(Obeyed(), shown);
                    Assert.DoesNotContain("\nconclusion: passed", shown, StringComparison.Ordinal);
                }

                Assert.DoesNotContain(json, character => char.IsControl(character) && character != '\n');
                var read = JsonSerializer.Deserialize(json, ApiJson.Compact.ReportJson)!;
                Assert.Equal(text, Assert.Single(read.Failures!).Body);
                var failure = XDocument.Parse(JUnitReport.Write(status)).Descendants("failure").Single();
                Assert.Contains("< status 500", failure.Value, StringComparison.Ordinal);
            },
            iter: 1000);

    private static string Shown(StatusJson status, bool isVerbose = false)
    {
        using var output = new StringWriter { NewLine = "\n" };
        StatusCommand.Show(status, JobPictures.Plain(output) with { IsVerbose = isVerbose });
        return output.ToString();
    }

    [GeneratedRegex(@"[\p{Cc}\p{Cf}\p{Zl}\p{Zp}-[\n]]")]
    private static partial Regex Obeyed();
}
