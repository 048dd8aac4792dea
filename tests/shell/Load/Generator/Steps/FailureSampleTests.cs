using Hyperscale.Det.Jobs;
using Hyperscale.Det.Tests.Shell.Load.Generator.Http;
using Hyperscale.Det.Tests.Shell.Load.Targets;

namespace Hyperscale.Det.Tests.Shell.Load.Generator.Steps;

public sealed class FailureSampleTests
{
    [Fact]
    public void A_result_keeps_the_first_failures_of_a_fixed_request()
    {
        var target = new VirtualTarget(
            request => Cases.Respond(400, ["X-Reason: none"], $"quantity {request.Number} is missing"));

        var stats = target.Run(Loads.Config($"{target.Url}/orders", 1000, vus: 1));

        Assert.Equal(
            Enumerable.Range(1, 3).Select(i => $"quantity {i} is missing"),
            stats.Failures.Select(sample => sample.Body));
        var first = stats.Failures[0];
        Assert.Equal(("", "status 400", 400), (first.Step, first.Kind, first.Status));
        Assert.Equal($"GET {target.Url}/orders", first.Request);
        Assert.Equal("X-Reason: none\nContent-Length: 21", first.Headers);
    }

    [Fact]
    public void A_sample_has_what_the_check_wanted_and_no_secret_that_the_target_repeats()
    {
        var target = new VirtualTarget(request => request.Line.Contains("login")
            ? Cases.Respond(200, ["Set-Cookie: s=SECRET-cookie"], """{ "t": "SECRET-token" }""")
            : Cases.Respond(200, ["X-State: open"], request.Text));

        var stats = target.RunJob(
            WholeJobs.OncePerRow(
            [
                new { url = "${TARGET}/login", extract = new { t = "$.t" } },
                new
                {
                    name = "pay",
                    url = "${TARGET}/pay/${row.password}?api_key=SECRET-key&item=7",
                    auth = new { bearer = "${t}" },
                    form = new { pin = "SECRET pin", note = "harmless" },
                    check = new { paid = new { header = "X-State", @is = "paid" } },
                },
            ]),
            [new { password = "SECRET/row" }]);

        var sample = Assert.Single(stats.Failures);
        Assert.DoesNotContain("SECRET", sample.ToString(), StringComparison.Ordinal);
        Assert.Equal($"POST {target.Url}/pay/***?api_key=***&item=7", sample.Request);
        Assert.Equal(("pay", "\"paid\"", "\"open\""), (sample.Step, sample.Expected, sample.Actual));
        Assert.Contains("Authorization: Bearer ***\nCookie: s=***", sample.RequestHeaders);
        Assert.EndsWith("pin=***&note=harmless", sample.Body, StringComparison.Ordinal);
    }

    [Fact]
    public void A_request_without_a_response_has_a_sample_too()
    {
        var target = new VirtualTarget(_ => ScriptedResponse.None);

        var stats = target.RunJob(
            WholeJobs.OncePerRow([new { url = "${TARGET}/${row.a}" }]), [new { a = 1 }]);

        var sample = Assert.Single(stats.Failures);
        Assert.Equal(
            ("no answer", $"GET {target.Url}/1", null), (sample.Kind, sample.Request, sample.Status));
    }

    [Fact]
    public void A_link_whose_host_is_not_valid_is_not_sent_and_has_a_sample()
    {
        var stats = new VirtualTarget(_ => ScriptedResponse.Ok).RunJob(
            WholeJobs.OncePerRow([new { name = "link", url = "${row.a}" }]),
            [new { a = "http://xn--ü.test/" }]);

        Assert.StartsWith("not sent: link: its URL is not valid", Assert.Single(stats.Failures).Kind);
    }

    [Fact]
    public void A_job_can_turn_samples_off()
    {
        var target = new VirtualTarget(_ => ScriptedResponse.Status(500));
        var http = new { url = "${TARGET}/" };
        var workflows = new[] { new { name = "main", kind = "http", duration = "1s", vus = 1, http } };

        var stats = target.RunJob(
            new { name = "job", failureSamples = false, workflows });

        Assert.NotEqual(0, stats.Errors);
        Assert.Empty(stats.Failures);
    }

    [Fact]
    public void A_long_name_of_a_check_makes_a_result_that_nodes_can_read()
    {
        var target = new VirtualTarget(_ => ScriptedResponse.Ok);
        var name = new string('c', JobLimits.NameLengthMax);
        var check = new Dictionary<string, object> { [name] = new { text = "no" } };

        var stats = target.RunJob(
            WholeJobs.OncePerRow([new { url = "${TARGET}/${row.a}", check }]), [new { a = 1 }]);

        Assert.Equal(stats.ErrorKinds[0].Kind, stats.Failures[0].Kind);
        Assert.Equal(JobLimits.NameLengthMax, stats.Failures[0].Kind.Length);
    }
}
