using System.Text.Json;
using System.Text.Json.Nodes;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Shell.Cli.JobFiles.Import.Recordings;
using Hyperscale.Det.Tests.Shell.Load.Generator.Steps;
using Hyperscale.Det.Tests.Shell.Load.Targets;

namespace Hyperscale.Det.Tests.Shell.Cli.JobFiles.Import;

/// <summary>A converted job changes only what it has made.</summary>
/// <remarks>A visit is <c>METHOD TARGET BODY => RESPONSE | ...</c>, with single quotes for double ones. A
/// response that begins with a slash is a redirect. <c>~</c> is the id of the visit's own item: 7 in the
/// recording, and 42 in the replay.</remarks>
public sealed class RecordedIdsTests
{
    private const string Uuid = "0b9f6c1e-52d7-4c0a-9e57-1f3a8d2b6c44";

    [Theory]
    [InlineData("POST /items => {'id':~} | GET /items => [{'id':7},{'id':3}] | DELETE /items/~")]
    [InlineData("POST /items => {'id':~} | GET /last => {'id':7} | PUT /items/~ {'id':~}")]
    [InlineData("POST /issues => /issues/~ | GET /issues/~ | POST /issues/~/notes text=hi")]
    [InlineData("POST /issues => /issues/~ | GET /issues/~ | POST /watch object_id=~&object_type=issue")]
    [InlineData("POST /items => {'id':~} | POST /items/~ {'count':7} | GET /items?page=7")]
    [InlineData("POST /items => {'id':~} | GET /users/7 | POST /tags {'itemIds':[~]}")]
    [InlineData("POST /files => {'name':'new~.txt'} | PUT /files/new~.txt {'text':'hi'}")]
    [InlineData(
        "GET /new => <input type=hidden name=post_ID value=~><a href=/?p=~> | GET /?p=~ | PUT /posts/~")]
    [InlineData("POST /posts => {'link':'http://shop.test/2027/01/~/sale/'} | GET /2027/01/~/sale/?a=1")]
    [InlineData("POST /posts => {'link':'/2027/01/~/sale/'} | GET /2027/01/~/sale/")]
    [InlineData("GET /spaces => [{'id':'default','key':'name'}] | PUT /spaces/default {'key':'name'}")]
    [InlineData("POST /items => {'id':~} | PUT /items/~.json | POST /items/~:archive | DELETE /Items(~)")]
    [InlineData("POST /items => [{'id':~}] | DELETE /items?id=eq.~")]
    [InlineData("POST /items => {'id':1~} | POST /cart {'qty':{'1~':2}} | POST /cart qty%5B1~%5D=2")]
    [InlineData("POST /items => {'id':1~} | POST /remove {'selected':[1~]} | POST /star n=1~")]
    [InlineData("POST /items => {'id':~} | POST /graphql {'query':'mutation{remove(id:~)}'}")]
    [InlineData("POST /todos => <li><b hx-delete=/todos/~></b></li> | DELETE /todos/~")]
    [InlineData("POST /items => ~ | DELETE /items/~")]
    [InlineData("POST /items => {'id':~} | GET /delete.php?id=~")]
    public void A_replay_uses_the_id_of_its_own_item(string visit)
    {
        var replayed = Read(visit, "42");
        var site = new VirtualTarget(request => Respond(request, replayed[request.Number - 1].Response));

        var stats = site.RunJob(Convert(visit));

        Assert.Equal(0, stats.Errors);
        Assert.Equal(replayed.Select(one => $"{one.Method} {one.Target} {one.Body}"), site.Requests.Select(
            request => $"{request.Line[..^" HTTP/1.1".Length]} {request.Text.Split("\r\n\r\n")[1]}"));
    }

    [Theory]
    [InlineData("DELETE /items/~")]
    [InlineData("GET /items => [{'id':3},{'id':~}] | DELETE /items/~")]
    [InlineData("GET /items => [{'id':~}] | GET /items/~ => {'id':~} | POST /save {'id':~}")]
    [InlineData("GET /posts => [{'slug':'sale'}] | DELETE /posts/sale")]
    [InlineData("POST /users => {'id':~} | GET /items => [{'id':~}] | DELETE /items/~")]
    [InlineData(
        "GET / => <input type=hidden name=id value=3><input type=hidden name=id value=~> | POST /x id=~")]
    [InlineData($"GET /items => [{{'id':'{Uuid}'}}] | PUT /items/{Uuid} {{}}")]
    [InlineData($"POST /tasks/{Uuid}/done")]
    [InlineData("GET /items => [{'id':3}] | GET /items/3 => {'draft_id':~} | DELETE /drafts/~")]
    [InlineData("GET /posts/sale => <input type=hidden name=id value=~> | POST /delete id=~")]
    [InlineData("GET / => <li><input type=hidden name=id value=~> | POST /done id=~")]
    [InlineData("GET / => <li><input type=checkbox name=pick value=~><a href=/post/~/></a> | POST / pick=~")]
    [InlineData("GET /items => [{'id':1~}] | POST /archive {'selected':[1~]}")]
    [InlineData("GET /delete.php?id=~")]
    [InlineData("GET /items => [{'id':'k3j4h5g~'}] | POST /star {'what':'k3j4h5g~'}")]
    [InlineData("GET /items => [{'id':'k3j4h5g~'}] | POST /graphql {'query':'mutation{star(id:k3j4h5g~)}'}")]
    [InlineData(
        "GET / => <input type=hidden name=n value=3><input type=hidden name=n value=1~> | POST / n=1~")]
    public void A_write_to_an_item_that_was_there_waits_for_a_decision(string visit)
    {
        var steps = Convert(visit)["workflows"]![0]!["steps"]!.AsArray();

        Assert.Same(steps[^1], Assert.Single(steps, step => step!["undecided"] is not null));
    }

    [Fact]
    public void A_body_that_goes_into_a_file_cannot_have_the_new_id()
    {
        var text = new string('x', JobLimits.BodyLengthMax);

        A_write_to_an_item_that_was_there_waits_for_a_decision(
            $"POST /items => {{'id':~}} | POST /items {{'id':~,'text':'{text}'}}");
    }

    [Fact]
    public void A_query_of_GraphQL_is_no_write()
    {
        var job = Convert("GET /items => [{'id':~}] | POST /graphql {'query':'{item(id:~){name}}'}");

        Assert.DoesNotContain("undecided", job.ToJsonString(), StringComparison.Ordinal);
    }

    [Fact]
    public void A_slug_comes_from_the_redirect()
    {
        var job =
            Convert("POST /posts/new title=Sale => /posts/sale/ | GET /posts/sale/ | DELETE /posts/sale/");
        var site = new VirtualTarget(
            request => Respond(request, request.Number == 1 ? "/posts/sale-2/" : "{}"));

        Assert.Equal(0, site.RunJob(job).Errors);
        Assert.Equal("DELETE /posts/sale-2/ HTTP/1.1", site.Requests[^1].Line);
    }

    [Fact]
    public void A_page_that_turns_out_to_be_a_list_ends_the_iteration()
    {
        const string Row = "<div><input type=hidden name=id value=~></div>";
        var job = Convert($"POST /add => {Row} | POST /done id=~");
        var site = new VirtualTarget(request => Respond(request, Row.Replace('~', '9') + Row));

        Assert.Equal(1, site.RunJob(job).Errors);
        Assert.Single(site.Requests);
    }

    [Theory]
    [InlineData($"PUT /items/{Uuid} {{}}", true)]
    [InlineData($"POST /sessions {{'path':'{Uuid}'}} => {{'path':'{Uuid}'}}", true)]
    [InlineData($"POST /orders {{'idempotencyKey':'{Uuid}'}}", true)]
    [InlineData($"POST /login client_id={Uuid}", false)]
    public void A_UUID_that_the_browser_has_drawn_is_drawn_again(string visit, bool isDrawn)
    {
        var site = new VirtualTarget(request => Respond(request, "{}"));
        site.RunJob(Convert(visit));

        Assert.Equal(isDrawn, !Assert.Single(site.Requests).Text.Contains(Uuid, StringComparison.Ordinal));
    }

    [Fact]
    public void A_long_visit_has_more_UUIDs_than_a_job_has_variables()
    {
        var recorded = Enumerable.Range(100, 100).Select(number => $"{Uuid[..^3]}{number}");
        var site = new VirtualTarget(_ => ScriptedResponse.Ok);
        site.RunJob(Convert(string.Join(" | ", recorded.Select(id => $"POST /a {{'requestId':'{id}'}}"))));

        var sent = site.Requests.Select(request => request.Text.Split('"')[^2]).ToList();
        Assert.Equal(100, sent.Select(Guid.Parse).Distinct().Count());
        Assert.Empty(sent.Intersect(recorded));
    }

    private static List<Exchange> Read(string visit, string id) =>
    [
        .. from exchange in visit.Replace('\'', '"').Replace("~", id, StringComparison.Ordinal).Split(" | ")
           let sides = exchange.Split(" => ")
           let words = sides[0].Split(' ')
           let response = sides.ElementAtOrDefault(1) ?? "{}"
           select new Exchange(words[0], words[1], words.ElementAtOrDefault(2) ?? "", response),
    ];

    private static string TypeOf(string body) => body[0] switch
    {
        '<' => "text/html",
        '{' or '[' => "application/json",
        _ => "application/x-www-form-urlencoded",
    };

    private static int GetStatus(string method, string response) =>
        method == "PUT" || (method == "POST" && response[0] == '[') ? 201 : 200;

    private static ScriptedResponse Respond(ScriptedRequest request, string response)
    {
        if (response[0] == '/')
            return new($"HTTP/1.1 303 X\r\nLocation: {response}\r\nContent-Length: 0\r\n\r\n");

        var head = $"HTTP/1.1 {GetStatus(request.Line.Split(' ')[0], response)} X";
        return new($"{head}\r\nContent-Type: {TypeOf(response)}\r\nContent-Length: {response.Length}\r\n\r\n"
            + response);
    }

    private static object Record(Exchange exchange)
    {
        var (method, target, body, text) = exchange;
        var postData = body == "" ? null : new { mimeType = TypeOf(body), text = body };
        var status = GetStatus(method, text);
        object response = text[0] == '/'
            ? new { status = 303, headers = new[] { new { name = "Location", value = text } } }
            : new { status, content = new { mimeType = TypeOf(text), text } };
        return new { request = new { method, url = $"http://shop.test{target}", postData }, response };
    }

    private static JsonObject Convert(string visit)
    {
        var job = ConvertedJobs.New();
        var recording = new { log = new { entries = Read(visit, "7").Select(Record) } };
        Assert.True(HarFile.TryConvert(JsonSerializer.SerializeToElement(recording), new([], false), job));

        var json = job.ToJson("x");
        json["workflows"]![0]!["iterations"] = 1;
        return json;
    }

    private sealed record Exchange(string Method, string Target, string Body, string Response);
}
