using System.Text.Json;
using System.Text.Json.Nodes;
using CsCheck;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Shell.Cli.JobFiles.Import;
using Hyperscale.Det.Shell.Cli.JobFiles.Import.Recordings;

namespace Hyperscale.Det.Tests.Shell.Cli.JobFiles.Import;

/// <summary>What HAR 1.2 allows and other recorders write. Single quotes stand for double ones.</summary>
public sealed class HarFileTests
{
    private const string Form = "'mimeType':'application/x-www-form-urlencoded'";

    [Fact]
    public void A_recording_becomes_steps_with_think_times_in_the_order_of_their_starts()
    {
        var job = Of(new([], IsStaticLeftOut: true), null, [
            Entry("http://shop.test/login", 62_450, status: 401, request: "'method':'POST'"),
            Entry("http://shop.test/", 0, tookMs: 100),
            Entry("http://shop.test/logo.png", 150, tookMs: 300),
            Entry("http://ads.test/x", 200),
            Entry("http://shop.test/late", 62_460, status: 0),
        ]);

        AssertSteps(
            "{'url':'${TARGET}/','think':'1m2s'},{'method':'POST','url':'${TARGET}/login','expect':[401]}",
            job);
        Assert.Equal("93s", $"{job.ToJson("x")["workflows"]![0]!["duration"]}");
        Assert.Equal(
            [
                "left out 1 request for static files (/logo.png)",
                "left out 1 request to other hosts (http://ads.test); add --host HOST to keep those of one",
                "left out 1 request that got no response (/late)",
                "requests to http://shop.test go to ${TARGET}: run the job with --target URL",
            ],
            job.Notes);
    }

    [Theory]
    [InlineData("a.test", "1s,,10s,20s,")]
    [InlineData("other.test", "10s,10s,20s,")]
    public void A_long_poll_leaves_the_pauses_of_the_requests_beside_it(string host, string pauses)
    {
        var job = Of(
            Entry("http://a.test/a", 0, 0), Entry($"http://{host}/poll", 1000, 25_000),
            Entry("http://a.test/b", 10_000, 0), Entry("http://a.test/c", 20_000, 0),
            Entry("http://a.test/d", 40_000, 0));

        Assert.Equal(pauses, string.Join(',', ConvertedJobs.StepsOf(job).Select(step => step!["think"])));
        Assert.Equal(host == "a.test", job.Notes.Any(note => note.Contains("long poll")));
    }

    [Fact]
    public void A_binary_body_without_a_length_has_a_byte_for_each_character()
    {
        var job = Of(Entry("http://a.test/", request: "'postData':{'text':'\\u0089PNG'}"));

        Assert.Contains("one byte for each character", job.Notes[0]);
        Assert.Contains("is not UTF-8", job.Notes[1]);
    }

    [Fact]
    public void A_request_that_agrees_with_itself_gets_no_note() => Assert.Single(Of(Entry(
        "http://a.test/?a=%C3%A9+b&c&d=%2B",
        request: "'method':'POST','bodySize':2,'postData':{'mimeType':'text/plain','text':'é'},"
            + "'queryString':["
            + "{'name':'a','value':'é b'},{'name':'c','value':''},{'name':'d','value':'%2B'}]")).Notes);

    [Fact]
    public void A_first_redirect_stays_unless_it_is_from_another_server()
    {
        var job = Of(
            Entry("http://a.test/", status: 301), Entry("https://a.test/login", 2, status: 302),
            Entry("https://a.test/home", 4), Entry("https://a.test:81/", 6));

        AssertSteps("{'url':'${TARGET}/login','expect':[302]},{'url':'${TARGET}/home'}", job);
        Assert.Contains("(http://a.test, https://a.test:81)", job.Notes[0]);
    }

    [Fact]
    public void Other_hosts_stay_if_they_are_named() => AssertSteps(
        "{'url':'http://a.test/'},{'url':'${TARGET}/'}",
        Of(new(["a.test"], false), "b.test", [Entry("http://a.test/"), Entry("http://b.test:81/", 2)]));

    [Fact]
    public void A_long_recording_keeps_all_its_requests()
    {
        var rows = string.Join(',', Enumerable.Repeat(@"{\'a\':1}", 35));
        var request =
            $@"'method':'PUT','postData':{{'mimeType':'application/json','text':'[[[[[[{rows}]]]]]]'}}";
        var entries = Enumerable.Range(0, JobLimits.StepsMax)
            .Select(i => Entry("http://a.test/rows", 2 * i, request: request));
        var job = Of([.. entries]);

        Assert.Equal(JobLimits.StepsMax, ConvertedJobs.StepsOf(job).Count);
        ConvertedJobs.AssertSameInYaml(job);
        ConvertedJobs.AssertValid(job);
    }

    [Theory]
    [InlineData(
        $"'postData':{{{Form},'text':'','params':[{{'name':'a b','value':'é&'}},{{'name':'c'}}]}}",
        "'form':{'a b':'é&','c':''}")]
    [InlineData(
        "'headers':[{'name':'content-length','value':'5'}],"
            + $"'postData':{{{Form},'params':[{{'name':'a','value':'%40'}}]}}",
        "'form':{'a':'@'}")]
    [InlineData(
        "'postData':{'mimeType':'multipart/form-data; boundary=x','params':[{'name':'a','value':'b'},"
            + "{'name':'f','fileName':'a.png','contentType':'image/png'}]}",
        "'multipart':[{'name':'a','text':'b'},{'name':'f','file':'a.png','type':'image/png'}]")]
    [InlineData("'postData':{'text':'w6k=','encoding':'base64'}", "'body':'é'")]
    [InlineData("'postData':{'text':'/w==','_encoding':'base64'}", "'bodyFile':'job-body-1.bin'")]
    [InlineData(
        "'headers':[{'name':':authority','value':'a.test'},{'name':'origin','value':'http://a.test'},"
            + "{'name':'cookie','value':'a=1'},{'name':'cookie','value':'b=2'}]",
        "'headers':{'origin':'${TARGET}','Cookie':'a=1; b=2'}")]
    public void A_request_keeps_its_body_and_headers(string request, string fields) => AssertSteps(
        $"{{'method':'POST','url':'${{TARGET}}/',{fields}}}",
        Of(Entry("http://a.test/", request: $"'method':'POST',{request}")));

    [Theory]
    [InlineData("'bodySize':7", "", "does not have the body")]
    [InlineData("'postData':{'text':'\\ud83d'}", "", "does not have the body")]
    [InlineData("'postData':{'text':'\\ufffd'}", "", "has lost bytes")]
    [InlineData("'postData':{'text':'!','encoding':'base64'}", "", "cannot be decoded")]
    [InlineData("'postData':{'params':[{'name':'a','value':'%40'}]}", "", "percent-encoded twice")]
    [InlineData(
        "'headers':[{'name':'Content-Length','value':'9'}],'postData':{'text':'cut'}", "", "body of 9 bytes")]
    [InlineData("'cookies':[{'name':'sid','value':'1'}]", "", "recorded values of the cookies sid")]
    [InlineData("'httpVersion':'HTTP/2.0'", "", "used HTTP/2")]
    [InlineData("'bodySize':500,'postData':{'text':'cut'}", "", "body of 500 bytes")]
    [InlineData(
        "'headers':[{'name':'Content-Encoding','value':'gzip'}],'postData':{'text':'a'}", "",
        "not compressed")]
    [InlineData("'postData':{'mimeType':'text/xml; charset=latin1','text':'é'}", "", "sends UTF-8")]
    [InlineData("'postData':{'params':[{'name':'f','fileName':'a','value':'\\u0089'}]}", "", "one byte")]
    [InlineData("'postData':{'mimeType':'text/xml','params':[{'name':'a'}]}", "", "only fields of a form")]
    [InlineData("'queryString':[{'name':'a','value':'1'}]", "", "left out a=1")]
    [InlineData("'method':'CONNECT'", "", "tunnel")]
    [InlineData("'url':'data:,x'", "", "without the URL of a server (data:)")]
    [InlineData("", "'_fromCache':'disk'", "from its cache")]
    [InlineData("", "'response':{'status':200,'content':{'mimeType':'text/event-stream'}}",
        "stream of events")]
    public void What_the_job_cannot_keep_is_told(string request, string more, string note) => Assert.Contains(
        Of(Entry("http://a.test/", request: request, more: more)).Notes, told => told.Contains(note));

    [Fact]
    public void Calls_that_overlap_stay_parallel() => AssertSteps(
        "{'parallel':true,'steps':[{'url':'${TARGET}/a','expect':[200]},"
            + "{'url':'${TARGET}/b','expect':[200]}]},{'url':'${TARGET}/c'}",
        Of(Entry("http://a.test/a", 0, 20), Entry("http://a.test/b", 5, 20), Entry("http://a.test/c", 22)));

    [Theory]
    [InlineData("'_fromCache':'memory'")]
    [InlineData("'_fetchType':'Disk Cache'")]
    [InlineData("'response':{'status':200,'headersSize':0}")]
    public void What_any_browser_took_from_its_cache_is_no_load(string mark) => AssertSteps(
        "{'url':'${TARGET}/a'}",
        Of(Entry("http://a.test/a"), Entry("http://a.test/a", 5, request: "'headersSize':0", more: mark)));

    [Fact]
    public void A_websocket_opens_and_sends_its_texts()
    {
        var job = Of(Entry(
            "wss://a.test/chat", status: 101,
            request: "'headers':[{'name':'Upgrade','value':'websocket'},"
                + "{'name':'Sec-WebSocket-Protocol','value':'v1'}]",
            more: "'_webSocketMessages':[{'type':'send','opcode':1,'data':'${hi}'},{'type':'receive'},"
                + "{'type':'send','opcode':2,'data':'AA=='},{'type':'send','opcode':1,'data':'bye'}]"));

        AssertSteps(
            "{'webSocket':{'url':'${TARGET}/chat','subprotocol':'v1'}},"
                + "{'webSocket':{'send':'$${hi}','await':true}},{'webSocket':{'send':'bye'}}",
            job);
        Assert.Contains(job.Notes, note => note.StartsWith("left out 1 message", StringComparison.Ordinal));
    }

    [Fact]
    public void A_message_follows_the_request_that_made_its_item()
    {
        const string Messages = "'_webSocketMessages':["
            + "{'type':'send','time':2,'data':'<id>17</id><delete/>'},"
            + "{'type':'send','time':3,'data':'<id>18</id><delete/>'}]";
        var job = Of(
            Entry("ws://a.test/", status: 101, more: Messages),
            Entry(
                "http://a.test/items", 1000, request: "'method':'POST'",
                more: "'response':{'status':200,'content':{'text':'{\\'id\\':17}'}}"));

        var steps = ConvertedJobs.StepsOf(job);
        Assert.Equal("<id>${id}</id><delete/>", $"{steps[2]!["webSocket"]!["send"]}");
        Assert.Same(steps[3], Assert.Single(steps, step => step!["undecided"] is not null));
    }

    [Fact]
    public void The_first_message_of_a_websocket_does_not_wait_for_the_next_request()
    {
        const string Greeting = "'_webSocketMessages':[{'type':'send','time':1,'data':'40'}]";
        var job =
            Of(Entry("ws://a.test/", 1000, status: 101, more: Greeting), Entry("http://a.test/", 61_000));

        Assert.Equal(["", "1m", ""], ConvertedJobs.StepsOf(job).Select(step => $"{step!["think"]}"));
    }

    [Fact]
    public void A_websocket_has_its_own_session_and_sends_nothing_to_an_item_that_was_there()
    {
        var job = Of(Entry(
            "ws://a.test/rooms/17?session_id=0b9f6c1e-52d7-4c0a-9e57-1f3a8d2b6c44", status: 101,
            more: "'_webSocketMessages':[{'type':'send','data':'hi'}]"));

        var opening = ConvertedJobs.StepsOf(job)[0]!;
        Assert.Equal("${TARGET}/rooms/17?session_id=${session_id}", $"{opening["webSocket"]!["url"]}");
        Assert.Contains("/rooms/17", $"{opening["undecided"]}", StringComparison.Ordinal);
    }

    [Fact]
    public void No_value_in_any_field_ends_the_conversion()
    {
        string[] values =
        [
            "null", "-1", "1e999", "1e30", "true", "''", "'\\ud83d'", "'\\u0000é${'", "[]", "{}", "[1,null]",
            "'http://\\u200d/'", "'ws'", "'9999-12-31T23:59:59Z'", "'0001-01-01T00:00:01Z'", "101",
            "'base64'",
            "'multipart/x; boundary=b'", "'Cookie'", "'Content-Length'",
        ];
        var sample = Entry(
            "http://a.test/",
            request: "'method':?,'bodySize':?,'httpVersion':?,'headers':[{'name':?,'value':?}],'cookies':?,"
                + "'postData':{'mimeType':?,'text':?,'encoding':?,"
                + "'params':[{'name':?,'value':?,'fileName':?}]}",
            more: "'startedDateTime':?,'time':?,'_webSocketMessages':[{'type':'send','data':?}]").Split('?');
        var value = Gen.Int[0, values.Length - 1].Select(i => values[i]);
        var entries = value.Array[sample.Length + 2].Select(drawn =>
            string.Concat(sample.Select((part, i) => i == 0 ? part : drawn[i] + part)) + ","
            + Entry("ws://a.test/", request: $"'url':{drawn[0]}",
                more: $"'response':{{'status':{drawn[^1]}}}"));
        entries.Array[1, 3].Sample(
            drawn => ConvertedJobs.AssertSameInYaml(Of(drawn)),
            iter: 500);
    }

    /// <param name="steps">A request without <c>expect</c> must expect 200.</param>
    private static void AssertSteps(string steps, ConvertedJob job)
    {
        var wanted = JsonNode.Parse($"[{steps}]".Replace('\'', '"'))!.AsArray();
        foreach (var step in wanted.Where(step => step!["url"] is not null))
            step!["expect"] ??= new JsonArray(200);
        Assert.True(JsonNode.DeepEquals(wanted, ConvertedJobs.StepsOf(job)), $"{ConvertedJobs.StepsOf(job)}");
        ConvertedJobs.AssertValid(job);
    }

    private static ConvertedJob Of(params string[] entries) => Of(new([], false), null, entries);

    private static ConvertedJob Of(RecordingChoice choice, string? target, string[] entries)
    {
        var job = ConvertedJobs.New();
        job.TargetHost = target;
        using var document =
            JsonDocument.Parse($"{{'log':{{'entries':[{string.Join(',', entries)}]}}}}".Replace('\'', '"'));
        Assert.True(HarFile.TryConvert(document.RootElement, choice, job));
        return job;
    }

    // A field that comes again replaces the first one.
    private static string Entry(
        string url, int startMs = 0, int tookMs = 1, int status = 200, string request = "",
        string more = "") =>
        $"{{'startedDateTime':'{DateTimeOffset.UnixEpoch.AddMilliseconds(startMs):O}','time':{tookMs},"
        + $"'response':{{'status':{status}}},'request':{{'url':'{url}'{(request == "" ? "" : ",")}{request}}}"
        + $"{(more == "" ? "" : ",")}{more}}}";
}
