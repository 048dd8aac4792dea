using System.Text;
using System.Text.Json.Nodes;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results;
using Hyperscale.Det.Sim.Load.Jobs;
using Hyperscale.Det.Sim.Load.Log;
using Hyperscale.Det.Sim.Load.World;

namespace Hyperscale.Det.Sim.Load.Runs;

/// <summary>A server sends heartbeats while users wait and think. Each gets one answer, no step sees one, and
/// a binary message arrives as its bytes.</summary>
internal sealed record HeartbeatTrial(ulong Seed, LoadJob Job, string Ping) : ILoadCase
{
    private const string Rule = "requests";
    private const string Pong = "3";
    private const int Pings = 6;

    public static HeartbeatTrial Draw(ulong seed, Rng rng)
    {
        var (pattern, ping) = rng.Pick(
            [("2", "2"), ("ping*at*!", "ping 7 at noon!"), ("*beat", "heartbeat")]);
        var (form, message) = rng.Pick(
            [("hex", "00 ff0${vu}"), ("base64", "${base64(fromHex(concat('00ff0', vu)))}")]);
        var text = $$"""
            { "name": "chat",
                "workflows": [{ "name": "chat", "kind": "http", "vus": 3, "iterations": 3, "steps": [
              { "name": "open", "think": "{{rng.Pick([0, 1500])}}ms",
                "webSocket": { "url": "ws://{{LoadJob.Hosts[0]}}/chat",
                "headers": { "{{LoadJob.StepHeader}}": "chat/open" },
                  "heartbeat": { "ping": "{{pattern}}", "pong": "{{Pong}}" } } },
              { "name": "wait", "webSocket": { "await": true }, "check": { "is news": { "text": "news" } },
                  "think": "9s" },
              { "name": "send", "webSocket": { "binary": "{{form}}", "send": "{{message}}" },
                  "think": "1s" }] }] }
            """;
        var job = new LoadJob(JobWriter.Text(JsonNode.Parse(text)!), new Dictionary<string, string>());
        return new HeartbeatTrial(seed, job, ping);
    }

    public IEnumerable<string> Troubles() => [$"the server sends '{Ping}' every second"];

    public void Run(LoadRunner runner)
    {
        var outcome = runner.Run(LoadPlan.Calm(Seed, Job), [], new BeatingSite(Ping));
        runner.Demand(
            Rule, outcome.Report is { Conclusion: JobConclusion.Passed, Totals.Stats.Requests: 9 },
            $"the job is {outcome.Report.Conclusion} with {outcome.Report.Totals.Stats.Requests} requests");

        var sent = outcome.Log.Select(
            socket => string.Join(' ', socket.Messages.Select(Describe))).Order().ToList();
        var beats = string.Join(' ', Enumerable.Repeat($"<{Ping} {Pong}", Pings / 2));
        var expected = Enumerable.Range(1, 3).Select(user => $"{beats} <{Ping} news {beats} #00FF0{user}");
        runner.Demand(Rule, sent.SequenceEqual(expected), $"the messages were {string.Join(" | ", sent)}");
    }

    private static string Describe(LoggedMessage message) => message.IsBinary
        ? $"#{Convert.ToHexString(message.Bytes)}"
        : $"{(message.IsFromServer ? "<" : "")}{Encoding.UTF8.GetString(message.Bytes)}";

    private sealed class BeatingSite(string ping) : ISite
    {
        // The news begins like a heartbeat, and is none.
        public SiteResponse Respond(SiteRequest request, Instant now)
        {
            var beats = Enumerable.Repeat(ping, Pings / 2).ToList();
            var messages = beats.Append($"{ping} news").Concat(beats)
                .Select(text => new SitePiece(Duration.FromSeconds(1), Encoding.UTF8.GetBytes(text)));
            return new SiteResponse(101, [], [.. messages]);
        }

        public IReadOnlyList<SitePiece> Reply(SiteRequest handshake, byte[] message, Instant now) => [];
    }
}
