using CsCheck;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Load.Meters;
using Hyperscale.Det.Results;

namespace Hyperscale.Det.Tests.Core.Load;

public sealed class LoadMachineTests
{
    private const string Plain = """ "http": { "url": "${TARGET}/" } """;

    [Fact]
    public void A_rate_sends_each_request_when_it_is_due_whatever_the_responses_take()
    {
        var host =
            new ScriptedHost($""" "rate": 4, "duration": "1s", {Plain} """) { Target = (_, _) => (200, 900) };

        var stats = host.Run();

        Assert.Equal([0, 250, 500, 750], host.Sent.Select(sent => sent.At));
        Assert.Equal(
            (4, 0, 8, 0), (stats.Requests, stats.Dropped, stats.BytesReceived, stats.Lag.Max.Nanoseconds));
    }

    [Fact]
    public void The_wait_for_a_last_response_is_no_time_of_load()
    {
        var host = new ScriptedHost($""" "rate": 20, "duration": "5s", {Plain} """)
        {
            Target = (_, at) => (200, at == 4950 ? 4000 : 10),
        };

        var stats = host.Run();

        Assert.Equal((100, Duration.FromSeconds(5)), (stats.Requests, stats.Ran));
    }

    [Fact]
    public void A_rate_gets_more_users_again_after_an_outage_of_the_login()
    {
        const string steps = """
            "setup": [{ "url": "${TARGET}/login" }], "steps": [{ "url": "${TARGET}/" }]
            """;
        var host = new ScriptedHost($""" "rate": 10, "duration": "30s", {steps} """)
        {
            Target = (_, at) => at < 1000 ? (500, 10) : (200, at < 15_000 ? 10 : 2000),
        };
        host.Run();

        Assert.Equal(50, host.Sent.Count(sent => sent is { At: >= 25_000, Url: "http://t.test/" }));
    }

    [Fact]
    public void A_plain_request_has_no_steps_and_no_runs_in_its_result()
    {
        var stats = new ScriptedHost($""" "vus": 1, "duration": "1s", {Plain} """).Run();

        Assert.Equal((100, 0, null), (stats.Requests, stats.Steps.Count, stats.Runs));
    }

    [Fact]
    public void A_delay_of_the_host_is_lag_and_no_latency()
    {
        var stats = new ScriptedHost($""" "rate": 100, "duration": "1s", {Plain} """).Stall(200).Run();

        Assert.Equal((100, 0, 10), (stats.Requests, stats.Dropped, stats.Latency.Max.Milliseconds));
        // A lag keeps its first four bits.
        Assert.Equal(11L << 24, stats.Lag.Max.Nanoseconds);
    }

    [Theory]
    [InlineData(5, 1, 0, 0)]
    [InlineData(100, 1, 80, 90)]
    [InlineData(100, 100, 80, 90)]
    public void Users_that_queue_for_a_busy_host_count_as_lag(int users, int repeat, int least, int most)
    {
        var steps = $$""" "steps": [{ "url": "http://a/", "repeat": {{repeat}} }] """;
        var host = new ScriptedHost($""" "vus": {users}, "duration": "2s", {steps} """)
        {
            TickCost = Duration.FromMilliseconds(1),
        };

        Assert.InRange(host.Run().Lag.Quantile(500_000).Milliseconds, least, most);
    }

    [Theory]
    [InlineData(1000, 0)]
    [InlineData(1001, 6)]
    [InlineData(2000, 16)]
    public void A_host_that_is_over_a_second_behind_drops_what_is_half_a_second_late(int stall, int dropped)
    {
        var stats = new ScriptedHost($""" "rate": 10, "duration": "2400ms", {Plain} """).Stall(stall).Run();

        Assert.Equal((24 - dropped, dropped), (stats.Requests, stats.Dropped));
        Assert.Equal(dropped == 0 ? "" : $"not sent: the load generator could not keep the rate {dropped}",
            Kinds(stats));
    }

    [Fact]
    public void What_is_due_while_every_user_is_busy_is_dropped_and_none_of_the_iterations()
    {
        var workflow = $""" "rate": 100, "maxVus": 1, "iterations": 3, "duration": "9s", {Plain} """;
        var host = new ScriptedHost(workflow)
        {
            Target = (_, _) => (200, 55),
        };

        var stats = host.Run();

        Assert.Equal([0, 60, 120], host.Sent.Select(sent => sent.At));
        Assert.Equal((10, "not sent: all 1 connections were busy 10"), (stats.Dropped, Kinds(stats)));
    }

    [Fact]
    public void A_run_that_gets_no_socket_is_none_of_the_iterations()
    {
        foreach (var load in (string[])["\"rate\": 100", "\"vus\": 1"])
        {
            var host = new ScriptedHost($""" {load}, "iterations": 3, "duration": "9s", {Plain} """)
            {
                Target = (_, at) => (at == 0 ? 0 : 200, 1),
            };

            Assert.Equal(3, host.Run().Requests);
        }
    }

    [Fact]
    public void A_session_expires_although_its_runs_got_no_socket_halfway()
    {
        var host = new ScriptedHost("""
            "rate": 1, "duration": "2s", "setupAgain": { "after": "700ms" },
            "setup": [{ "url": "${TARGET}/in" }],
            "steps": [{ "url": "${TARGET}/a" }, { "url": "${TARGET}/b" }]
            """)
        {
            Target = (step, _) => (step == 2 ? 0 : 200, 1),
        };

        host.Run();

        Assert.Equal(["in", "a", "in", "a"], host.Sent.Select(sent => sent.Url.Split('/')[^1]));
    }

    [Fact]
    public void Accounts_take_turns_although_their_sessions_expire()
    {
        const string Workflow = """
            "rate": 2, "iterations": 12, "setupAgain": { "after": "200ms" },
            "setup": [{ "url": "${TARGET}/in/${a.id}" }], "steps": [{ "url": "${TARGET}/${a.id}" }]
            """;
        var host = new ScriptedHost(Workflow, rows: 4);

        host.Run();

        var accounts = host.Sent.Select(sent => sent.Url.Split('/')[3]).Where(path => path != "in");
        Assert.Equal("012301230123", string.Concat(accounts));
    }

    [Theory]
    [InlineData("6s")]
    [InlineData("5m")]
    public void The_result_says_that_failing_accounts_have_kept_others_from_a_try(string duration)
    {
        var host = new ScriptedHost($$"""
            "rate": 10, "duration": "{{duration}}",
            "setup": [{ "url": "${TARGET}/in/${a.id}" }], "steps": [{ "url": "${TARGET}/" }]
            """, rows: 20)
        {
            Target = (_, _) => (403, 1),
        };

        var notes = host.Run().Notes;

        Assert.Equal(3, host.Sent.DistinctBy(sent => sent.Url).Count());
        Assert.Single(notes, note => note.Text.StartsWith("later accounts", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("\"rate\": 1")]
    [InlineData("\"vus\": 1")]
    public void A_setup_whose_target_is_forbidden_fails_and_does_not_wait_for_the_duration(string load)
    {
        var host = new ScriptedHost($$"""
            {{load}}, "iterations": 3,
            "setup": [{ "url": "${TARGET}/in" }], "steps": [{ "url": "${TARGET}/" }]
            """)
        {
            Target = (_, _) => (0, 0),
            Limit = RequestErrors.NotAllowed,
        };

        var errors = Assert.Single(host.Run().Apart).ErrorKinds;

        Assert.Equal(RequestErrors.NotAllowed, Assert.Single(errors).Kind);
        Assert.InRange(host.Now, 15_000, 30_000);
    }

    [Fact]
    public void A_greeting_is_no_reply_to_the_first_message()
    {
        var host = new ScriptedHost("""
            "vus": 1, "iterations": 1,
            "steps": [{ "webSocket": { "url": "ws://t.test/", "send": "hello", "await": true } }]
            """)
        {
            Target = (_, _) => (101, 1),
            OnTalk = (user, now) =>
            {
                user.OnMessage("welcome"u8, Duration.Zero, now, isGreeting: true);
                user.OnMessage("hi"u8, Duration.FromMilliseconds(8), now, isGreeting: false);
            },
        };

        var stats = host.Run();

        Assert.Equal((1, 8), (stats.Requests, stats.Latency.Max.Milliseconds));
    }

    [Theory]
    [InlineData('a', true)]
    [InlineData('b', false)]
    [InlineData('c', false)]
    public void A_user_keeps_only_the_newest_64_KiB_of_earlier_messages(char awaited, bool hasToWait)
    {
        var talks = 0;
        var host = new ScriptedHost($$"""
            "vus": 1, "iterations": 1,
            "steps": [{ "webSocket": { "url": "ws://t.test/" } }, { "webSocket": { "await": "{{awaited}}" } }]
            """)
        {
            Target = (_, _) => (101, 1),
            OnTalk = (user, now) =>
            {
                var isOpening = ++talks == 1;
                foreach (var letter in "abc"u8)
                    user.OnMessage([.. Enumerable.Repeat(letter, 32_768)], default, now, isGreeting: false);
                if (isOpening) user.OnSent(now);
            },
        };

        var stats = host.Run();

        Assert.Equal((2, "", hasToWait), (stats.Requests, Kinds(stats), talks == 2));
    }

    [Fact]
    public void Nobody_logs_in_for_a_run_that_is_late_beyond_the_end()
    {
        var host = new ScriptedHost("""
            "rate": 10, "duration": "500ms",
            "setup": [{ "url": "${TARGET}/in" }], "steps": [{ "url": "${TARGET}/" }]
            """);

        var stats = host.Stall(600).Run();

        Assert.Equal((0, 5), (host.Sent.Count, stats.Dropped));
    }

    [Fact]
    public void What_begins_in_the_warm_up_is_sent_and_not_counted()
    {
        var host = new ScriptedHost($""" "rate": 10, "duration": "2s", "warmUp": "450ms", {Plain} """)
        {
            Target = (_, _) => (200, 300),
        };

        Assert.Equal((15, 20), (host.Run().Requests, host.Sent.Count));
    }

    [Fact]
    public void A_user_whose_run_fails_fast_sends_no_more_than_before()
    {
        var host = new ScriptedHost($""" "vus": 1, "duration": "2s", {Plain} """)
        {
            Target = (_, at) => at < 1000 ? (200, 100) : (503, 1),
        };

        var stats = host.Run();

        Assert.Equal((20, "status 503 10"), (stats.Requests, Kinds(stats)));
        Assert.Equal(FailureSample.OfKindMax, host.Shown);
    }

    [Fact]
    public void The_time_for_which_a_guard_holds_the_ramp_is_missing_load()
    {
        var host = new ScriptedHost($""" "vus": 2, "ramp": "2s", "duration": "4s", {Plain} """);

        var unsent = host.Until(500).Hold(true).Until(2500).Hold(false).Run().Unsent!;

        // The second user starts after 3 s in place of 1 s.
        Assert.Equal(new UnsentLoad(7000, HeldBack: 2000), unsent);
    }

    [Fact]
    public void A_user_whose_setup_always_fails_gives_up_and_sends_no_load()
    {
        var host = new ScriptedHost("""
            "vus": 1, "duration": "5m",
            "setup": [{ "url": "${TARGET}/in" }], "steps": [{ "url": "${TARGET}/" }]
            """)
        {
            Target = (_, _) => (500, 10),
        };

        var stats = host.Run();

        Assert.Equal(Enumerable.Repeat("http://t.test/in", 5), host.Sent.Select(sent => sent.Url));
        Assert.Equal((0, 5), (stats.Requests, Assert.Single(stats.Apart).Steps[0].Errors));
        Assert.Equal(300_000, stats.Unsent!.WithoutSession);
    }

    [Fact]
    public void Iterations_use_exactly_the_first_rows_on_any_number_of_loops() =>
        Gen.Select(Gen.Int[1, 4], Gen.Int[4, 9], Gen.Int[9, 60], Gen.Bool)
            .Sample((loops, users, runs, isRate) =>
        {
            var load = isRate ? $"\"rate\": {users * 10}" : $"\"vus\": {users}";
            var steps = """ "steps": [{ "url": "${TARGET}/${a.id}" }] """;
            var host = new ScriptedHost($""" {load}, "iterations": {runs}, {steps} """, loops, rows: 100)
            {
                Target = (_, at) => (200, 1 + (int)(at % 7)),
            };

            Assert.Equal(runs, host.Run().Runs);
            Assert.Equal(
                Enumerable.Range(0, runs).Select(row => $"http://t.test/{row}").Order(),
                host.Sent.Select(sent => sent.Url).Order());
        });

    [Fact]
    public void Each_planned_run_is_sent_or_dropped_however_the_host_stalls() => Gen.Select(
            Gen.Int[1, 3], Gen.Int[1, 200], Gen.Int[3, 20], Gen.Int[0, 2500], Gen.Int[0, 3000])
        .Sample((loops, rate, users, at, stall) =>
        {
            var workflow = $""" "rate": {rate}, "maxVus": {users}, "duration": "3s", {Plain} """;
            var host = new ScriptedHost(workflow, loops)
            {
                Target = (_, time) => (time % 11 == 3 ? 0 : 200, 1 + (int)(time % 300)),
            };

            var stats = host.Until(at).Stall(stall).Run();

            Assert.Equal((3 * rate, host.Sent.Count), (stats.Requests + stats.Dropped, stats.Requests));
        });

    private static string Kinds(AttemptStats stats) =>
        string.Join(", ", stats.ErrorKinds.Select(kind => $"{kind.Kind} {kind.Count}"));
}
