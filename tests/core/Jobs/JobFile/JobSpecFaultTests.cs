using Hyperscale.Det.Jobs;
using Hyperscale.Det.Jobs.JobFile;

namespace Hyperscale.Det.Tests.Core.Jobs.JobFile;

/// <summary>Each thing that can be wrong with a job file, and how it is told.</summary>
public sealed class JobSpecFaultTests
{
    private const string Kinds =
        "http, exec, wrk, hey, ab, siege, jmeter, locust, artillery, autocannon or k6";

    private const string Durations =
        "use a duration such as 250ms, 90s, 1m30s, 2h, 1d or 1w, or a plain number of seconds, from 1ms to ";

    private const string OfJob = "name, datacenters, retryBudget, retryBudgetPerWorkflow, bestEffort, "
        + "maxWait, stopWithoutGate, maxMissingLoad, slo, thresholds, target, scale, include, flows, http, "
        + "variables, data, seed, failureSamples, files, before, workflows and after";

    private const string OfWorkflow = "name, kind, cores, workers, duration, timeout, vus, ramp, rate, "
        + "stages, iterations, maxVus, pace, warmUp, gracefulStop, dependsOn, pause, firstRun, onRetry, "
        + "http, setup, "
        + "setupAgain, steps, exec, tool and budget";

    private const string Rate = "use a number from 0.001 to 10000000 with at most three decimals";

    private const string Name = "use a name of 1 to 128 characters, without control characters";

    [Theory]
    [InlineData("$.name", null, "is missing; add a name for the job")]
    [InlineData("$.name", "null", "is missing; add a name for the job")]
    [InlineData("$.name", "7", "is 7; use a string")]
    [InlineData("$.name", "''", "is \"\"; " + Name)]
    [InlineData("$.name", "'a\\nb'", "is \"a\\u000ab\"; " + Name)]
    [InlineData(
        "$.datacenters", "2", "is 2; use an object with count, preferred, only, load, shares and onLoss")]
    [InlineData("$.datacenters.count", "0", "is 0; use a whole number from 1 to 64")]
    [InlineData("$.datacenters.count", "65", "is 65; use a whole number from 1 to 64")]
    [InlineData("$.datacenters.count", "1.5", "is 1.5; use a whole number from 1 to 64")]
    [InlineData("$.datacenters.count", "1e400", "is 1e400; use a whole number from 1 to 64")]
    [InlineData("$.datacenters.count", "'two'", "is \"two\"; use a whole number from 1 to 64")]
    [InlineData(
        "$.datacenters.count", "3", "is 3; use at most 2, the number of datacenters in only")]
    [InlineData("$.datacenters.preferred", "'dc-a'",
        "is \"dc-a\"; use a list of names of datacenters")]
    [InlineData("$.retryBudget", "-1", "is -1; use a whole number from 0 to 2147483647")]
    [InlineData("$.retryBudgetPerWorkflow", "-1", "is -1; use a whole number from 0 to 2147483647")]
    [InlineData("$.bestEffort", "true",
        "is true; use an object with enabled, minDcs, deadline and waitForAll")]
    [InlineData("$.bestEffort.enabled", "1", "is 1; use true or false")]
    [InlineData("$.bestEffort.waitForAll", "'no'", "is \"no\"; use true or false")]
    [InlineData("$.bestEffort.deadline", "'-5m'", "is \"-5m\"; " + Durations + "30d")]
    [InlineData("$.slo", "[]", "is a list; use an object with p50Ms, p95Ms and p99Ms")]
    [InlineData("$.slo.p50Ms", "0", "is 0; use a whole number from 1 to 86400000")]
    [InlineData("$.slo.p95Ms", "49", "is 49; use at least 50, the value of p50Ms")]
    [InlineData("$.slo.p99Ms", "199", "is 199; use at least 200, the value of p95Ms")]
    [InlineData("$.thresholds", "{}", "is an object; use a list of conditions such as p95Ms < 200")]
    [InlineData("$.workflows", null, "is missing; add a list of 1 to 256 workflows")]
    [InlineData("$.workflows", "[]", "has 0 elements; 1 to 256 are allowed")]
    [InlineData("$.workflows", "{}", "is an object; use a list of workflows")]
    public void A_wrong_field_of_the_job_is_told(string path, string? value, string message) =>
        AssertFault(TestJob.With(path, value), path, message);

    [Theory]
    [InlineData("$.workflows[1].name", null, "is missing; add a name of its own")]
    [InlineData(
        "$.workflows[1].name", "'browse'", "is \"browse\", the name of $.workflows[0]; use another name")]
    [InlineData("$.workflows[0].kind", null, "is missing; add http, exec, or a load tool such as k6")]
    [InlineData("$.workflows[0].kind", "'htpp'", "is \"htpp\"; use " + Kinds + "; did you mean http?")]
    [InlineData("$.workflows[0].kind", "'grpc'", "is \"grpc\"; use " + Kinds)]
    [InlineData("$.workflows[0].cores", "0", "is 0; use a whole number from 1 to 4096")]
    [InlineData("$.workflows[0].cores", "-1", "is -1; use a whole number from 1 to 4096")]
    [InlineData("$.workflows[0].duration", null, "is missing; add a duration such as 30s")]
    [InlineData("$.workflows[0].duration", "0", "is 0; " + Durations + "30d")]
    [InlineData("$.workflows[0].duration", "-1", "is -1; " + Durations + "30d")]
    [InlineData("$.workflows[0].duration", "'0s'", "is \"0s\"; " + Durations + "30d")]
    [InlineData("$.workflows[0].duration", "'31d'", "is \"31d\"; " + Durations + "30d")]
    [InlineData("$.workflows[0].duration", "'999999999999999999w'",
        "is \"999999999999999999w\"; " + Durations + "30d")]
    [InlineData("$.workflows[0].duration", "1e300", "is 1e300; " + Durations + "30d")]
    [InlineData("$.workflows[0].duration", "'1 0s'", "is \"1 0s\"; " + Durations + "30d")]
    [InlineData("$.workflows[0].duration", "true", "is true; " + Durations + "30d")]
    [InlineData("$.workflows[0].timeout", "'0ms'", "is \"0ms\"; " + Durations + "30d")]
    [InlineData("$.workflows[0].vus", "0", "is 0; use a whole number from 1 to 100000")]
    [InlineData("$.workflows[1].rate", "10000001",
        "is 10000001; " + Rate)]
    [InlineData("$.workflows[1].rate", "0", "is 0; " + Rate)]
    [InlineData("$.workflows[1].rate", "-0.5", "is -0.5; " + Rate)]
    [InlineData("$.workflows[1].rate", "0.0005", "is 0.0005; " + Rate)]
    [InlineData("$.workflows[1].rate", "'0,5'", "is \"0,5\"; " + Rate + "; write the decimal point: 0.5")]
    [InlineData("$.workflows[2].vus", "1",
        "is only for kind http; remove it or change the kind")]
    [InlineData("$.workflows[2].rate", "1",
        "is only for kind http; remove it or change the kind")]
    [InlineData("$.workflows[0].ramp", "'11s'", "is \"11s\"; " + Durations + "10s")]
    [InlineData("$.workflows[1].ramp", "'1s'", "needs vus; add vus or remove ramp")]
    [InlineData("$.workflows[1].dependsOn", "'browse'",
        "is \"browse\"; use a list of names of workflows")]
    public void A_wrong_field_of_a_workflow_is_told(string path, string? value, string message) =>
        AssertFault(TestJob.With(path, value), path, message);

    [Theory]
    [InlineData("$.stages", "[]", "belongs to a workflow; move it there")]
    [InlineData("$.workflows[0].url", "'http://h/'", "belongs to http; move it there")]
    [InlineData("$.workflows[0].command", "['ls']", "belongs to exec; move it there")]
    [InlineData("$.workflows[0].script", "'a.js'", "belongs to tool; move it there")]
    public void A_field_in_the_wrong_place_is_told_its_place(string path, string value, string message) =>
        AssertFault(TestJob.With(path, value), path, message);

    [Theory]
    [InlineData("$.workflows[0].http", null,
        "is missing; add it with a url, or steps, because the kind is http")]
    [InlineData("$.workflows[2].exec", null, "is missing; add it, because the kind is exec")]
    [InlineData("$.workflows[0].exec", "{}",
        "is only for kind exec; remove it or change the kind")]
    [InlineData("$.workflows[2].http", "{}",
        "is only for kind http; remove it or change the kind")]
    [InlineData("$.workflows[2].exec.command", null,
        "is missing; add a list of the program and its arguments")]
    [InlineData("$.workflows[2].exec.command", "[]", "has 0 elements; 1 to 256 are allowed")]
    [InlineData("$.workflows[2].exec.command", "'ls'",
        "is \"ls\"; use a list of strings (the program and its arguments)")]
    [InlineData("$.workflows[2].exec.command[0]", "''", "is \"\"; use the name or path of a program")]
    [InlineData("$.workflows[2].exec.command[2]", "'a\\u0000'",
        "is \"a\\u0000\"; use a string without a NUL character")]
    [InlineData("$.workflows[2].budget.cpuPercent", "0", "is 0; use a whole number from 1 to 409600")]
    [InlineData("$.workflows[2].budget.memoryBytes", "0",
        "is 0; use a whole number from 1 to 9223372036854775807")]
    [InlineData("$.workflows[2].budget.memoryBytes", "9223372036854775808",
        "is 9223372036854775808; use a whole number from 1 to 9223372036854775807")]
    [InlineData("$.workflows[2].budget.fileDescriptors", "-3",
        "is -3; use a whole number from 1 to 1000000000")]
    public void A_wrong_block_of_a_workflow_is_told(string path, string? value, string message) =>
        AssertFault(TestJob.With(path, value), path, message);

    [Theory]
    [InlineData("$.workflows[0].http.method", "'CONNECT'",
        "is \"CONNECT\"; use another method; a load test cannot open tunnels")]
    [InlineData("$.workflows[0].http.method", "'GE T'",
        "is \"GE T\"; use a method such as GET, POST, PUT, DELETE, HEAD, OPTIONS, PATCH, TRACE and QUERY")]
    [InlineData("$.workflows[0].http.url", null, "is missing; add an http or https URL")]
    [InlineData("$.workflows[0].http.url", "'ftp://x/'",
        "is not a URL that begins with http:// or https://: \"ftp://x/\"")]
    [InlineData("$.workflows[0].http.url", "'http://h/a b'",
        "has the character \" \", which must be percent-encoded: \"http://h/a b\"")]
    [InlineData("$.workflows[0].http.url", "'http://h/\\r\\nX: y'",
        "has the character \"\\u000d\", which must be percent-encoded: \"http://h/\\u000d\\u000aX: y\"")]
    [InlineData("$.workflows[0].http.url", "'${target}/'",
        "uses ${target}, which has no value here; use one of run, vu and TARGET; did you mean TARGET?")]
    [InlineData("$.workflows[0].http.url", "'/items'",
        "is not a URL that begins with http:// or https://: \"/items\"; begin it with ${TARGET}")]
    [InlineData("$.workflows[0].http.url", "'http://h/{{id}}'",
        "has the character \"{\", which must be percent-encoded: \"http://h/{{id}}\"; write placeholders as "
        + "${name}")]
    [InlineData("$.workflows[0].http.url", "'http://u:p@h/'",
        "has a user name, which is not sent; use a header: \"http://u:p@h/\"")]
    [InlineData("$.workflows[0].http.url", "'http:///x'", "has no valid host: \"\": \"http:///x\"")]
    [InlineData("$.workflows[0].http.url", "'http://h:0/'",
        "has no valid port; use :1 to :65535: \"http://h:0/\"")]
    [InlineData("$.workflows[0].http.url", "'http://h/#a'",
        "has a part after #, which is never sent: \"http://h/#a\"")]
    [InlineData("$.workflows[0].http.headers", "[]",
        "is a list; use an object of header names and their values")]
    [InlineData("$.workflows[0].http.headers.Accept", "1", "is 1; use a string")]
    [InlineData("$.workflows[0].http.headers.Accept", "'a\\r\\nb'",
        "is \"a\\u000d\\u000ab\"; use a string of printable ASCII characters, spaces and tabs, without line "
        + "breaks")]
    [InlineData("$.workflows[0].http.headers.accept", "'a'",
        "appears more than once (letter case does not count); keep one")]
    [InlineData("$.workflows[0].http.body", "7", "is 7; use a string")]
    [InlineData("$.workflows[0].http.expect", "99", "is 99; use a whole number from 100 to 599")]
    [InlineData("$.workflows[0].http.expect[0]", "99", "is 99; use a whole number from 100 to 599")]
    [InlineData("$.workflows[0].http.expect[0]", "600", "is 600; use a whole number from 100 to 599")]
    [InlineData("$.workflows[0].http.timeout", "'0s'", "is \"0s\"; " + Durations + "1d")]
    [InlineData("$.workflows[0].http.timeout", "'25h'", "is \"25h\"; " + Durations + "1d")]
    public void A_wrong_field_of_an_http_block_is_told(string path, string? value, string message) =>
        AssertFault(TestJob.With(path, value), path, message);

    [Theory]
    [InlineData("$.datacenters.only", "['a', 'b', 'a']", "$.datacenters.only[2]",
        "repeats \"a\"; list it once")]
    [InlineData("$.datacenters.preferred", "['', 'dc-a']", "$.datacenters.preferred[0]", "is \"\"; " + Name)]
    [InlineData("$.thresholds", "['p95Ms < 1', 7]", "$.thresholds[1]", "is 7; use a string")]
    [InlineData("$.nmae", "1", "$.nmae",
        $"is an unknown field; use one of {OfJob}; did you mean name?")]
    [InlineData("$.workflows[1].dependson", "[]", "$.workflows[1].dependson",
        $"is an unknown field; use one of {OfWorkflow}; did you mean dependsOn?")]
    [InlineData("$.workflows[2].exec.a b", "1", "$.workflows[2].exec['a b']",
        "is an unknown field; use one of command and results")]
    [InlineData("$.workflows[1]", "3", "$.workflows[1]", $"is 3; use an object with {OfWorkflow}")]
    [InlineData("$.workflows[0].rate", "5", "$.workflows[0]",
        "has both vus and rate; use one of them: vus for users who wait for each response, rate for "
        + "requests per second")]
    [InlineData("$.workflows[0].vus", null, "$.workflows[0]",
        "has neither vus nor rate; use one of them: vus for users who wait for each response, rate for "
        + "requests per second")]
    [InlineData("$.workflows[1].dependsOn", "['brows']", "$.workflows[1].dependsOn[0]",
        "is \"brows\"; use the name of another workflow; did you mean browse?")]
    [InlineData("$.workflows[1].dependsOn", "['pay']", "$.workflows[1].dependsOn[0]",
        "is \"pay\"; use the name of another workflow; a workflow cannot wait for itself")]
    [InlineData("$.workflows[1].dependsOn", "['browse', 'browse']", "$.workflows[1].dependsOn[1]",
        "repeats \"browse\"; list each name once")]
    [InlineData("$.workflows[0].dependsOn", "['pay']", "$.workflows[0].dependsOn",
        "makes a cycle: browse -> pay -> browse; remove one of these dependencies")]
    [InlineData("$.workflows[0].http.expect", "[200, 200]", "$.workflows[0].http.expect[1]",
        "repeats 200; list each status once")]
    [InlineData("$.workflows[0].http.headers", "{'a:b': 'x'}", "$.workflows[0].http.headers['a:b']",
        "is not a header name; use letters, digits and !#$%&'*+-.^_`|~")]
    [InlineData("$.workflows[0].http.headers", "{'content-length': '3'}",
        "$.workflows[0].http.headers['content-length']",
        "is set from the body; remove it")]
    public void A_fault_within_a_value_is_told_at_its_own_place(
        string path, string? value, string place, string message) =>
        AssertFault(TestJob.With(path, value), place, message);

    [Theory]
    [InlineData("[]", $"is a list; use an object with {OfJob}")]
    public void What_is_no_job_file_at_all_is_told(string json, string message) =>
        AssertFault(json, "$", message);

    [Fact]
    public void A_file_that_is_too_large_is_told()
    {
        var faults = new List<JobFault>();

        Assert.Null(JobSpecReader.Read(new byte[JobLimits.SpecBytesMax + 1], null, faults));
        Assert.Equal([new JobFault("$", "has 1048577 bytes; at most 1048576 are allowed")], faults);
    }

    [Fact]
    public void A_field_that_is_given_twice_is_told() =>
        AssertFault(
            TestJob.Valid.Replace("\"vus\": 20", "\"vus\": 20, \"vus\": 30"),
            "$.workflows[0].vus", "appears more than once; keep one");

    [Theory]
    [InlineData("")]
    [InlineData("\"dependsOn\": [], ")]
    public void A_pause_after_nothing_is_told(string dependsOn) =>
        AssertFault(
            TestJob.Valid.Replace("\"vus\": 20", $"{dependsOn}\"pause\": \"5s\", \"vus\": 20"),
            "$.workflows[0].pause", "needs dependsOn, which names what it follows");

    [Fact]
    public void Half_a_character_is_told()
    {
        var value = TestJob.Valid.Replace("\"checkout\"", "\"\\ud800\"");
        AssertFault(value, "$.name", "is invalid Unicode; use a string");

        var name = TestJob.Valid.Replace("\"count\"", "\"\\udc00\": 1, \"count\"");
        AssertFault(
            name, "$.datacenters", "has a field whose name is invalid Unicode; correct it");
    }

    [Fact]
    public void A_missing_target_is_told_once() =>
        Assert.Equal(
            [new JobFault(
                "$.workflows[0].http.url",
                "uses ${TARGET}, but no target is given; add one (--target URL). To run it against the "
                + "built-in test server, add --target builtin, or write 'target: builtin' in the job")],
            TestJob.FaultsOf(TestJob.Valid, target: null));

    [Fact]
    public void A_target_that_is_no_url_is_told() =>
        Assert.Equal(
            [new JobFault(
                "$",
                "has the target \"localhost:80\", which is not a URL that begins with http:// or https://")],
            TestJob.FaultsOf(TestJob.Valid, "localhost:80"));

    [Fact]
    public void A_target_cannot_blow_up_the_job()
    {
        var body = string.Concat(Enumerable.Repeat("${TARGET}", 100));
        var workflow = "{'name': 'NAME', 'kind': 'http', 'duration': 1, 'vus': 1, "
            + $"'http': {{'url': 'http://h/', 'body': '{body}'}}}}";
        var workflows = Enumerable.Range(0, 20).Select(i => workflow.Replace("NAME", $"w{i}"));
        var json = TestJob.With("$.workflows", $"[{string.Join(',', workflows)}]");
        var target = $"http://h/{new string('x', 1000)}";

        var first = TestJob.FaultsOf(json, target)[0];
        Assert.Equal("$.workflows[10].http.body", first.Path);
        Assert.Equal("makes the job longer than 1048576 characters with the target in it", first.Message);
    }

    [Fact]
    public void A_text_that_is_too_long_with_its_target_is_told() =>
        AssertFault(
            TestJob.With("$.workflows[0].http.url", "'${TARGET}/x${TARGET}'"),
            "$.workflows[0].http.url",
            "has 8202 characters with the target in it; at most 8192 are allowed",
            $"http://h/{new string('x', 4091)}");

    [Fact]
    public void Each_circle_of_dependencies_is_told_once()
    {
        string Workflow(string name, string dependsOn) =>
            $"{{'name': '{name}', 'kind': 'exec', 'duration': 1, 'exec': {{'command': ['x']}}, "
            + $"'dependsOn': [{dependsOn}]}}";
        var workflows = string.Join(
            ',',
            Workflow("a", "'b'"), Workflow("b", "'c', 'd'"), Workflow("c", "'a'"),
            Workflow("d", "'e'"), Workflow("e", "'d'"), Workflow("f", "'a', 'e'"));

        Assert.Equal(
            [
                ("$.workflows[0].dependsOn", "makes a cycle: a -> b -> c -> a"),
                ("$.workflows[3].dependsOn", "makes a cycle: d -> e -> d"),
            ],
            TestJob.FaultsOf(TestJob.With("$.workflows", $"[{workflows}]"))
                .Select(fault => (fault.Path, fault.Message.Split(';')[0])));
    }

    [Fact]
    public void All_faults_are_told_at_once()
    {
        var json = TestJob.With("$.name", "''");
        json = TestJob.With(json, "$.surprise", "1");
        json = TestJob.With(json, "$.slo.p99Ms", "1");
        json = TestJob.With(json, "$.thresholds", "['p95 < 200']");
        json = TestJob.With(json, "$.workflows[0].http.url", "'${TARGET}/ x'");
        json = TestJob.With(json, "$.workflows[1].rate", "0");
        json = TestJob.With(json, "$.workflows[1].dependsOn", "['nobody']");
        json = TestJob.With(json, "$.workflows[2].exec.command", "[]");

        Assert.Equal(
            [
                "$.name", "$.slo.p99Ms", "$.surprise", "$.thresholds[0]", "$.workflows[0].http.url",
                "$.workflows[0].http.url", "$.workflows[1].dependsOn[0]", "$.workflows[1].rate",
                "$.workflows[2].exec.command",
            ],
            TestJob.FaultsOf(json, target: null).Select(fault => fault.Path).Order(StringComparer.Ordinal));
    }

    [Fact]
    public void Of_very_many_faults_the_first_are_told()
    {
        var fields = string.Join(',', Enumerable.Range(0, 50_000).Select(i => $"\"{i}\": 0"));
        var faults = TestJob.FaultsOf($"{{{fields}}}");

        Assert.Equal(JobLimits.FaultsMax, faults.Count);
        Assert.Equal(new JobFault("$", "has more faults than the 99 listed"), faults[^1]);
    }

    [Fact]
    public void Faults_that_were_there_before_stay_and_do_not_count()
    {
        var faults = new List<JobFault> { new("$", "another file's") };

        Assert.NotNull(TestJob.Read(TestJob.Valid, faults));
        Assert.Single(faults);
    }

    private static void AssertFault(
        string json, string path, string message, string? target = TestJob.Target) =>
        Assert.Equal([new JobFault(path, message)], TestJob.FaultsOf(json, target));
}
