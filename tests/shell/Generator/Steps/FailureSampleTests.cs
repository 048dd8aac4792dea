using Hyperscale.Det.Jobs;
using Hyperscale.Det.Tests.Shell.Generator.Http;
using Hyperscale.Det.Tests.Shell.Targets;

namespace Hyperscale.Det.Tests.Shell.Generator.Steps;

public sealed class FailureSampleTests
{
    [Fact]
    public async Task A_result_keeps_the_first_failures_of_a_fixed_request()
    {
        using var target = new ScriptedTarget(
            request => Cases.Answer(400, ["X-Reason: none"], $"quantity {request.Number} is missing"));

        var stats = await Loads.RunAsync(Loads.Order($"{target.Url}/orders", 1000, vus: 1));

        Assert.Equal(
            Enumerable.Range(1, (int)Math.Min(3, stats.Errors)).Select(i => $"quantity {i} is missing"),
            stats.Failures.Select(sample => sample.Body));
        var first = stats.Failures[0];
        Assert.Equal(("", "status 400", 400), (first.Step, first.Kind, first.Status));
        Assert.Equal($"GET {target.Url}/orders", first.Request);
        Assert.Equal("X-Reason: none\nContent-Length: 21", first.Headers);
    }

    [Fact]
    public async Task A_sample_has_what_the_check_wanted_and_no_secret_that_the_target_repeats()
    {
        using var target = new ScriptedTarget(request => request.Line.Contains("login")
            ? Cases.Answer(200, ["Set-Cookie: s=SECRET-cookie"], """{ "t": "SECRET-token" }""")
            : Cases.Answer(200, ["X-State: open"], request.Text));

        var stats = await WholeJobs.RunAsync(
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
            target.Url,
            [new { password = "SECRET/row" }]);

        var sample = Assert.Single(stats.Failures);
        Assert.DoesNotContain("SECRET", sample.ToString(), StringComparison.Ordinal);
        Assert.Equal($"POST {target.Url}/pay/***?api_key=***&item=7", sample.Request);
        Assert.Equal(("pay", "\"paid\"", "\"open\""), (sample.Step, sample.Expected, sample.Actual));
        Assert.Contains("Authorization: Bearer ***\nCookie: s=***", sample.RequestHeaders);
        Assert.EndsWith("pin=***&note=harmless", sample.Body, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_request_without_an_answer_has_a_sample_too()
    {
        using var target = new ScriptedTarget(_ => ScriptedAnswer.None);

        var stats = await WholeJobs.RunAsync(
            WholeJobs.OncePerRow([new { url = "${TARGET}/${row.a}" }]), target.Url, [new { a = 1 }]);

        var sample = Assert.Single(stats.Failures);
        Assert.Equal(
            ("no answer", $"GET {target.Url}/1", null), (sample.Kind, sample.Request, sample.Status));
    }

    [Fact]
    public async Task A_link_whose_host_is_not_valid_is_not_sent_and_has_a_sample()
    {
        var stats = await WholeJobs.RunAsync(
            WholeJobs.OncePerRow([new { name = "link", url = "${row.a}" }]), "http://127.0.0.1",
            [new { a = "http://xn--ü.test/" }]);

        Assert.StartsWith("not sent: link: its URL is not valid", Assert.Single(stats.Failures).Kind);
    }

    [Fact]
    public async Task A_job_can_turn_samples_off()
    {
        using var target = new ScriptedTarget(_ => ScriptedAnswer.Status(500));
        var http = new { url = "${TARGET}/" };
        var workflows = new[] { new { name = "main", kind = "http", duration = "1s", vus = 1, http } };

        var stats = await WholeJobs.RunAsync(
            new { name = "job", failureSamples = false, workflows }, target.Url);

        Assert.NotEqual(0, stats.Errors);
        Assert.Empty(stats.Failures);
    }

    [Fact]
    public async Task A_long_name_of_a_check_makes_a_result_that_nodes_can_read()
    {
        using var target = new ScriptedTarget(_ => ScriptedAnswer.Ok);
        var name = new string('c', JobLimits.NameLengthMax);
        var check = new Dictionary<string, object> { [name] = new { text = "no" } };

        var stats = await WholeJobs.RunAsync(
            WholeJobs.OncePerRow([new { url = "${TARGET}/${row.a}", check }]), target.Url, [new { a = 1 }]);

        Assert.Equal(stats.ErrorKinds[0].Kind, stats.Failures[0].Kind);
        Assert.Equal(JobLimits.NameLengthMax, stats.Failures[0].Kind.Length);
    }
}
