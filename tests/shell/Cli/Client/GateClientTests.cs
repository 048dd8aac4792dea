using System.Net;
using System.Net.Sockets;
using System.Text;
using Hyperscale.Det.Decisions.IdempotentSubmissions;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Shell.Cli.Client;
using Hyperscale.Det.Shell.Cli.Terminal;
using Hyperscale.Det.Shell.Node.Access;
using Hyperscale.Det.Tests.Shell.Node.Access;
using Hyperscale.Det.Tests.Shell.Node.Http;
using Hyperscale.Det.Tests.Shell.Node.Json;

namespace Hyperscale.Det.Tests.Shell.Cli.Client;

/// <summary>How commands ask gates that are full, out of reach or cut off.</summary>
public sealed class GateClientTests
{
    private static readonly byte[] Job = Encoding.UTF8.GetBytes(Api.JobFile);
    private static readonly IdempotencyKey Key = IdempotencyKey.Of("client", 1, 2);

    private readonly SkippingTime _time = new();

    [Fact]
    public void A_token_does_not_cross_the_network_without_TLS()
    {
        Uri[] gates = [new("https://gate-1.example:8400"), new("http://gate-2.example:8400")];

        var refusal = Assert.Throws<CliException>(() => new GateClient(gates, _time, token: "ci"));

        Assert.StartsWith("http://gate-2.example:8400: would", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_gate_that_is_full_is_asked_again_after_the_time_that_it_names()
    {
        await using var api = await Api.StartAsync();
        var asked = Refuse(api, times: 1, seconds: 7);
        using var gates = new GateClient([api.Url], _time);

        await gates.SubmitAsync(Job, null, Key, new(null, []), Api.Cancellation);

        Assert.Equal([0, 7], asked);
    }

    [Fact]
    public async Task Another_gate_is_asked_while_one_wants_to_be_left_alone()
    {
        await using var full = await Api.StartAsync();
        await using var busy = await Api.StartAsync();
        var (askedOfFull, askedOfBusy) = (Refuse(full, 1, seconds: 9), Refuse(busy, 2, seconds: 2));
        using var gates = new GateClient([full.Url, busy.Url], _time);

        await gates.SubmitAsync(Job, null, Key, new(null, []), Api.Cancellation);

        Assert.Equal([0], askedOfFull);
        Assert.Equal([0, 2, 4], askedOfBusy);
    }

    [Fact]
    public async Task No_gate_is_left_alone_for_longer_than_the_command_is_patient()
    {
        await using var api = await Api.StartAsync();
        var asked = Refuse(api, times: int.MaxValue, seconds: 3600);
        using var gates = new GateClient([api.Url], _time);

        var fault = await Assert.ThrowsAsync<CliException>(
            () => gates.SubmitAsync(Job, null, Key, new(null, []), Api.Cancellation));

        Assert.Equal(ExitCode.Unreachable, fault.Code);
        Assert.Equal(0, asked[0]);
        Assert.All(asked.Skip(1), at => Assert.InRange(at, 20, 21));
    }

    [Fact]
    public async Task Events_are_not_asked_for_before_the_time_that_the_gate_names()
    {
        await using var api = await Api.StartAsync();
        var asked = Refuse(api, times: int.MaxValue, seconds: 5);
        using var gates = new GateClient([api.Url], _time);

        var fault = await Assert.ThrowsAsync<CliException>(async () =>
            await gates.FollowAsync(JobSamples.Id, Api.Cancellation).ToListAsync(Api.Cancellation));

        Assert.Equal(Enumerable.Range(0, 13).Select(round => round * 5), asked);
        Assert.Contains($"no news of job {JobSamples.Id} for 60 s", fault.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_token_is_sent_and_its_limit_is_told_at_once()
    {
        using var samples = new TokenSamples();
        samples.Write(TokenSamples.Named("ci", AccessRole.Submit) with { JobsPerMinute = 1 });
        await using var api = await Api.StartAsync(Api.Options with { Tokens = samples.Open() });
        var asked = Refuse(api, times: 0, seconds: 0);
        using var gates = new GateClient([api.Url], _time, token: "ci");
        await gates.SubmitAsync(Job, null, Key, new(null, []), Api.Cancellation);

        var fault = await Assert.ThrowsAsync<CliException>(() => gates.SubmitAsync(
            Job, null, IdempotencyKey.Of("other", 1, 1), new(null, []), Api.Cancellation));

        Assert.Equal(ExitCode.Usage, fault.Code);
        Assert.Contains("'ci' may submit 1 job a minute", fault.Message, StringComparison.Ordinal);
        Assert.Single(asked);
    }

    [Theory]
    [InlineData(8, 8)]
    [InlineData(-8, 0)]
    [InlineData(100_000_000_000, 20)]
    public async Task A_server_may_name_a_date_and_one_that_has_passed_is_no_wait(long seconds, int waited)
    {
        var date = _time.GetUtcNow().AddSeconds(seconds);
        using var proxy = new Proxy($"429 Wait\r\nRetry-After: {date:R}", "404 Not Found");
        using var gates = new GateClient([proxy.Url], _time);

        await Assert.ThrowsAsync<CliException>(() => gates.ListAsync(1, Api.Cancellation));

        Assert.Equal(waited, (int)_time.Passed.TotalSeconds);
    }

    [Fact]
    public async Task A_command_fails_at_once_if_no_gate_accepts_a_connection()
    {
        using var closed = new Socket(SocketType.Stream, ProtocolType.Tcp);
        closed.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        var url = $"http://127.0.0.1:{((IPEndPoint)closed.LocalEndPoint!).Port}";
        using var gates = new GateClient([new Uri(url)], _time);

        var fault = await Assert.ThrowsAsync<CliException>(
            () => gates.SubmitAsync(Job, null, Key, new(null, []), Api.Cancellation));

        Assert.Equal([$"no cluster reachable: {url}: Connection refused"], fault.Messages);
        Assert.Equal(TimeSpan.Zero, _time.Passed);
    }

    [Theory]
    [InlineData(500)]
    [InlineData(502)]
    [InlineData(503)]
    [InlineData(504)]
    [InlineData(520)]
    public async Task The_next_gate_is_asked_if_a_proxy_cannot_reach_its_gate(int status)
    {
        using var proxy = new Proxy($"{status} No Gate");
        await using var api = await Api.StartAsync();
        var asked = Refuse(api, times: 0, seconds: 0);
        using var gates = new GateClient([proxy.Url, api.Url], _time);

        await gates.SubmitAsync(Job, null, Key, new(null, []), Api.Cancellation);

        Assert.Equal([0], asked);
    }

    [Theory]
    [InlineData(true, "add --idempotency-key")]
    [InlineData(false, "run 'hyperscale cancel")]
    public async Task A_doubt_is_told_although_the_next_gate_refuses(bool isSubmission, string advice)
    {
        using var proxy = new Proxy("503 No Gate");
        using var samples = new TokenSamples();
        samples.Write(TokenSamples.Named("ci", AccessRole.Submit));
        await using var api = await Api.StartAsync(Api.Options with { Tokens = samples.Open() });
        using var gates = new GateClient([proxy.Url, api.Url], _time, token: "revoked");

        var fault = await Assert.ThrowsAsync<CliException>(
            () => Change(gates, isSubmission, Api.Cancellation));

        Assert.Equal(ExitCode.Unreachable, fault.Code);
        Assert.Contains(advice, fault.Messages[0], StringComparison.Ordinal);
        Assert.EndsWith("a proxy responded with status 503", fault.Messages[1], StringComparison.Ordinal);
        Assert.Contains("does not know this token", fault.Messages[2], StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(true, "add --idempotency-key")]
    [InlineData(false, "run 'hyperscale cancel")]
    public async Task A_success_that_cannot_be_read_is_a_doubt(bool isSubmission, string advice)
    {
        using var proxy = new Proxy("200 OK");
        using var gates = new GateClient([proxy.Url], _time);

        var fault = await Assert.ThrowsAsync<CliException>(
            () => Change(gates, isSubmission, Api.Cancellation));

        Assert.Equal(ExitCode.Unreachable, fault.Code);
        Assert.Contains(advice, fault.Messages[0], StringComparison.Ordinal);
        Assert.Contains("is not a gate", fault.Messages[1], StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_answer_of_the_ledger_ends_a_doubt()
    {
        using var proxy = new Proxy("504 No Gate");
        await using var api = await Api.StartAsync();
        api.Gate.Answer = (_, _) =>
            Task.FromResult<ClientResponse>(new ClientResponse.NotFound(JobSamples.Id));
        using var gates = new GateClient([proxy.Url, api.Url], _time);

        var fault = await Assert.ThrowsAsync<CliException>(
            () => gates.CancelAsync(JobSamples.Id, Api.Cancellation));

        Assert.Equal(ExitCode.Usage, fault.Code);
        Assert.Contains("there is no job", Assert.Single(fault.Messages), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(true, "add --idempotency-key")]
    [InlineData(false, "run 'hyperscale cancel")]
    public async Task A_doubt_is_told_when_the_user_interrupts(bool isSubmission, string advice)
    {
        await using var api = await Api.StartAsync();
        using var interrupt = new CancellationTokenSource();
        api.Gate.Answer = async (_, _) =>
        {
            await interrupt.CancelAsync();
            return new ClientResponse.OutcomeUnknown("a test");
        };
        using var gates = new GateClient([api.Url], _time);

        var fault = await Assert.ThrowsAsync<InterruptedInDoubtException>(
            () => Change(gates, isSubmission, interrupt.Token));

        Assert.Contains(advice, fault.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_submission_is_not_in_doubt_when_no_connection_was_made_in_time()
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start(backlog: 1);
        var address = (IPEndPoint)listener.LocalEndpoint;
        // Nobody accepts: once its queue is full, the system answers no further connection.
        using var queued = new Connections(address);
        await queued.FillAsync();
        using var gates = new GateClient([new Uri($"http://{address}")], TimeProvider.System);

        var fault = await Assert.ThrowsAsync<CliException>(
            () => gates.SubmitAsync(Job, null, Key, new(null, []), Api.Cancellation));

        Assert.Equal(
            [$"no cluster reachable: http://{address}: no connection within 3 s"], fault.Messages);
    }

    [Fact]
    public async Task A_submission_whose_answer_breaks_off_is_repeated_with_its_key()
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        var cut = AnswerHalfAsync(listener);
        await using var api = await Api.StartAsync();
        Refuse(api, times: 0, seconds: 0);
        using var gates = new GateClient([new Uri($"http://{listener.LocalEndpoint}"), api.Url], _time);

        var accepted = await gates.SubmitAsync(Job, null, Key, new(null, []), Api.Cancellation);

        await cut;
        Assert.Equal(JobSamples.Id, accepted.Id);
        Assert.Equal(Key, Assert.IsType<ClientRequest.SubmitJob>(Assert.Single(api.Gate.Asked)).Key);
    }

    private static Task Change(GateClient gates, bool isSubmission, CancellationToken cancellation) =>
        isSubmission
            ? gates.SubmitAsync(Job, null, Key, new(null, []), cancellation)
            : gates.CancelAsync(JobSamples.Id, cancellation);

    /// <summary>Has a gate refuse a few times and then accept; when it was asked, in whole
    /// seconds.</summary>
    private List<int> Refuse(Api api, int times, int seconds)
    {
        var asked = new List<int>();
        api.Gate.Answer = (_, _) =>
        {
            asked.Add((int)_time.Passed.TotalSeconds);
            return Task.FromResult<ClientResponse>(asked.Count <= times
                ? new ClientResponse.Unavailable("it is full", Duration.FromSeconds(seconds))
                : new ClientResponse.Accepted(JobSamples.Id));
        };
        return asked;
    }

    private static async Task AnswerHalfAsync(TcpListener listener)
    {
        using var socket = await listener.AcceptSocketAsync(Api.Cancellation);
        var request = new byte[8192];
        await socket.ReceiveAsync(request, Api.Cancellation);
        await socket.SendAsync(
            "HTTP/1.1 202 Accepted\r\nContent-Type: application/json\r\nContent-Length: 90\r\n\r\n{"u8
                .ToArray(),
            Api.Cancellation);
    }

    /// <summary>A server that is not a gate. It answers one request with each status.</summary>
    private sealed class Proxy : IDisposable
    {
        private readonly TcpListener _listener = new(IPAddress.Loopback, 0);

        public Proxy(params string[] statuses)
        {
            _listener.Start();
            _ = AnswerAsync(statuses);
        }

        public Uri Url => new($"http://{_listener.LocalEndpoint}");

        public void Dispose() => _listener.Dispose();

        private async Task AnswerAsync(string[] statuses)
        {
            var request = new byte[8192];
            foreach (var status in statuses)
            {
                using var socket = await _listener.AcceptSocketAsync(Api.Cancellation);
                var received = await socket.ReceiveAsync(request, Api.Cancellation);
                await socket.SendAsync(
                    Encoding.ASCII.GetBytes(
                        $"HTTP/1.1 {status}\r\nContent-Length: 0\r\nConnection: close\r\n\r\n"),
                    Api.Cancellation);
                // Closing with unread bytes would reset the connection.
                while (received > 0) received = await socket.ReceiveAsync(request, Api.Cancellation);
            }
        }
    }

    /// <summary>Connections that nobody accepts.</summary>
    private sealed class Connections(IPEndPoint address) : IDisposable
    {
        private const int Max = 16;

        private static readonly TimeSpan Patience = TimeSpan.FromMilliseconds(300);

        private readonly List<Socket> _sockets = [];

        /// <summary>Connects until the system leaves one without an answer.</summary>
        public async Task FillAsync()
        {
            while (_sockets.Count < Max)
            {
                var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
                _sockets.Add(socket);
                using var limit = new CancellationTokenSource(Patience);
                try
                {
                    await socket.ConnectAsync(address, limit.Token);
                }
                catch (OperationCanceledException)
                {
                    return;
                }
            }

            throw new InvalidOperationException($"the queue takes more than {Max} connections");
        }

        public void Dispose() => _sockets.ForEach(socket => socket.Dispose());
    }
}
