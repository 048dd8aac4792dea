using System.Diagnostics;
using System.Globalization;
using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Hyperscale.Det.Benchmarks;

/// <summary>An nginx on loopback: one process, with its own files.</summary>
internal sealed class Nginx : IDisposable
{
    /// <summary>A client has only some 28,000 ports for each address of a server.</summary>
    public const int Addresses = 8;

    /// <summary>Of <c>/page</c>, each <c>/assets/N.png</c> from 0.</summary>
    public const int Assets = 40;

    /// <summary>The folder whose files it serves with the type and encoding that their endings name.
    /// </summary>
    public const string Drawn = "drawn";

    private const int LargeBytes = 100_000;
    private const int ConnectionsMax = 131_072;
    private static readonly TimeSpan WaitMax = TimeSpan.FromSeconds(20);

    private readonly string _directory;
    private readonly int[] _ports = FreePorts.Take(4);
    private readonly HttpClient _client = new(new SocketsHttpHandler { UseProxy = false });
    private readonly ChildProcess _process;
    private long _ownRequests;

    public Nginx(string directory, Launcher launcher)
    {
        _directory = Directory.CreateDirectory(directory).FullName;
        WriteCertificates();
        File.WriteAllText(PathOf("large"), new string('x', LargeBytes));
        File.WriteAllText(PathOf("page"), Page());
        File.WriteAllText(PathOf("nginx.conf"), Configuration());
        var command = launcher.Command("nginx", "-p", _directory, "-c", "nginx.conf");
        _process = ChildProcess.Start(command[0], command[1..], "getrlimit");
    }

    /// <summary>The file with the certificate that has signed the server's.</summary>
    public string Authority => PathOf("ca.pem");

    public string Plain => $"http://127.0.0.1:{_ports[0]}/";

    public string Tls => $"https://127.0.0.1:{_ports[1]}/";

    public string Http2 => $"https://127.0.0.1:{_ports[2]}/";

    /// <summary>Resumes no TLS session, whatever the client offers.</summary>
    public string TlsWithoutTickets => $"https://127.0.0.1:{_ports[3]}/";

    /// <param name="address">Stands for a number from 1 to <see cref="Addresses"/>.</param>
    public string PlainAt(string address) => $"http://127.0.0.{address}:{_ports[0]}/";

    /// <summary>How many requests of generators it has got.</summary>
    public long Requests => Status().Requests;

    private string Log => PathOf("resumed.log");

    public void AwaitReady() => _process.AwaitReady(WaitMax);

    /// <summary>Runs a load, and adds what nginx has seen of it.</summary>
    public ServedLoad Serve(Func<LoadFigures> load)
    {
        var requests = RequestsWhenIdle();
        File.WriteAllText(Log, "");
        var figures = LoadFigures.Measure(load);
        var served = RequestsWhenIdle() - requests;
        var log = File.ReadAllLines(Log);
        return new ServedLoad(
            figures, served, log.Length == 0 ? null : (double)log.Count(line => line == "r") / log.Length);
    }

    /// <summary>Counts the requests of a turn, which tells how long it took and its generator's CPU time.
    /// </summary>
    public LoadTurn Watch(Func<(TimeSpan Length, TimeSpan Cpu)> turn)
    {
        var (before, busy) = (Requests, KernelAccount.CpuTime(_process.Id));
        var (length, cpu) = turn();
        busy = KernelAccount.CpuTime(_process.Id) - busy;
        var requests = Requests - before;
        return new LoadTurn(requests / length.TotalSeconds, cpu.TotalMicroseconds / requests, busy / length);
    }

    public void Dispose()
    {
        _client.Dispose();
        _process.Dispose();
    }

    // A generator that has ended can leave requests that nginx has not read yet.
    private long RequestsWhenIdle()
    {
        for (var clock = Stopwatch.StartNew(); clock.Elapsed < WaitMax; Thread.Sleep(20))
            if (Status() is (IsIdle: true, var requests)) return requests;
        throw new InvalidOperationException($"nginx still has connections after {WaitMax.TotalSeconds} s");
    }

    private (bool IsIdle, long Requests) Status()
    {
        // "Active connections: 1 server accepts handled requests 5 5 9"
        var words = _client.GetStringAsync(new Uri($"{Plain}status")).Result
            .Split([' ', '\n'], StringSplitOptions.RemoveEmptyEntries);
        return (words[2] == "1", long.Parse(words[9], CultureInfo.InvariantCulture) - ++_ownRequests);
    }

    // Some 20 kB, mostly of tags.
    private static string Page() => "<!DOCTYPE html><title>Shop</title>" + string.Concat(
        Enumerable.Range(0, Assets).Select(i => $"""
            <article class="product card" id="product-{i}" data-price="12.50">
              <a class="product-link" href="/products/{i}?from=list&amp;page=1">
                <img class="product-image" src="/assets/{i}.png" alt="Product {i}" width="200"></a>
              <h2 class="title">Product {i}</h2>
              <p class="description">A cup for tea and coffee, made by hand. It keeps drinks warm.</p>
              <ul class="facts"><li>300 ml</li><li>white</li><li>in stock</li></ul>
              <button class="button primary" type="button">Add to the cart</button>
            </article>
            """));

    private string PathOf(string name) => Path.Combine(_directory, name);

    // With RSA, the server's signature would limit new connections, whatever the generator does.
    private void WriteCertificates()
    {
        var (from, until) = (DateTimeOffset.UtcNow.AddDays(-1), DateTimeOffset.UtcNow.AddDays(1));
        using var authorityKey = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=benchmark", authorityKey, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(X509BasicConstraintsExtension.CreateForCertificateAuthority());
        using var authority = request.CreateSelfSigned(from, until);

        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var names = new SubjectAlternativeNameBuilder();
        names.AddIpAddress(IPAddress.Loopback);
        request = new CertificateRequest("CN=127.0.0.1", key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(names.Build());
        using var certificate = request.Create(authority, from, until, [1]);
        File.WriteAllText(Authority, authority.ExportCertificatePem());
        File.WriteAllText(PathOf("server.pem"), certificate.ExportCertificatePem());
        File.WriteAllText(PathOf("server.key"), key.ExportPkcs8PrivateKeyPem());
    }

    private string PlainListener(int address) => $"listen 127.0.0.{address}:{_ports[0]} backlog=4096;";

    // Only requests for /close are logged, as a log costs time.
    private string Configuration() => $$"""
        daemon off; master_process off; pid nginx.pid; error_log stderr notice;
        events { worker_connections {{Math.Min(KernelAccount.OpenFilesMax, ConnectionsMax)}}; }
        http {
          client_body_temp_path temp; proxy_temp_path temp; fastcgi_temp_path temp;
          uwsgi_temp_path temp; scgi_temp_path temp;
          access_log off; log_format resumed $ssl_session_reused;
          keepalive_requests 1000000000; keepalive_timeout 10m; client_max_body_size 0;
          open_file_cache max=8; output_buffers 1 128k; root .;
          ssl_certificate server.pem; ssl_certificate_key server.key; ssl_protocols TLSv1.3;
          server {
            {{string.Concat(Enumerable.Range(1, Addresses).Select(PlainListener))}}
            listen 127.0.0.1:{{_ports[1]}} backlog=4096 ssl;
            listen 127.0.0.1:{{_ports[2]}} backlog=4096 ssl http2;
            location = / { return 200 ok; }
            location = /close { keepalive_timeout 0; access_log resumed.log resumed; return 200 ok; }
            location = /login { return 200 '{"token":"t0k3n"}'; }
            location = /items { return 200 '{"items":[{"id":1,"name":"tea"},{"id":2,"name":"cup"}]}'; }
            location = /items/2 {
              if ($http_authorization != "Bearer t0k3n") { return 401; }
              return 200 '{"id":2,"name":"cup"}';
            }
            location = /cookies {
              add_header Set-Cookie "session=$request_id; Path=/; HttpOnly; SameSite=Lax";
              add_header Set-Cookie "cart=$request_id; Max-Age=3600";
              return 200 ok;
            }
            location = /page { default_type text/html; }
            location /{{Drawn}}/ {
              types { application/json json gzip br; text/html html; text/xml xml; text/event-stream sse; }
              charset utf-8; sendfile on;
              location ~ ^(.*)/moved$ { return 302 $1/items.json; }
              location ~ \.(gzip|br)$ { add_header Content-Encoding $1; }
            }
            location /assets/ { return 200 ok; }
            location = /status { stub_status; }
          }
          server {
            listen 127.0.0.1:{{_ports[3]}} backlog=4096 ssl; ssl_session_tickets off; ssl_session_cache off;
            location = /close { keepalive_timeout 0; access_log resumed.log resumed; return 200 ok; }
          }
        }
        """;
}

/// <summary>A load as its generator and nginx have seen it.</summary>
/// <param name="Served">Requests that nginx has counted.</param>
/// <param name="ResumedShare">Of the TLS sessions; null unless each request had its own connection.</param>
internal sealed record ServedLoad(LoadFigures Figures, long Served, double? ResumedShare)
{
    public bool IsCountedRight => Figures.Errors == 0 && Figures.Requests == Served;
}
