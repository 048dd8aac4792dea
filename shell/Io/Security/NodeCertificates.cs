using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes.ClusterReports;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Shell.Io.Config;
using Hyperscale.Det.Shell.Io.Telemetry;

namespace Hyperscale.Det.Shell.Io.Security;

/// <summary>The certificate that a node uses for new connections: what is in its files.</summary>
/// <remarks>It reads the files every few seconds, because not every file system reports changes. While they
/// cannot be used, for example because only one of them is replaced yet, the node keeps what it
/// has.</remarks>
internal sealed class NodeCertificates
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan WarnInterval = TimeSpan.FromDays(1);

    private readonly TlsFiles _files;
    private readonly NodeId _node;
    private readonly string _name;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private volatile LoadedCertificate _current;
    private volatile CertificateReport _report;
    private TlsTexts _texts;
    private string _fault = "";
    private DateTimeOffset _warned;

    /// <param name="name">The name that the node's certificate needs.</param>
    /// <exception cref="ConfigException">The files cannot be used.</exception>
    public NodeCertificates(TlsFiles files, NodeId node, string name, TimeProvider time, ILogger logger)
    {
        (_files, _node, _name, _time, _logger) = (files, node, name, time, logger);
        _texts = TlsTexts.Read(files);
        _current = LoadedCertificate.Of(_texts, files, name);
        _report = NewReport();
        Tell();
    }

    /// <summary>The certificate of the node that a configuration describes; null without TLS.</summary>
    /// <exception cref="ConfigException">The files cannot be used.</exception>
    public static NodeCertificates? Of(NodeSettings settings, TimeProvider time, ILogger logger) =>
        settings.Tls is { } files
            ? new NodeCertificates(
                files, settings.Id,
                CertificateNames.Of(settings.Topology.ClusterId, settings.Role, settings.Id), time, logger)
            : null;

    public LoadedCertificate Current => _current;

    private WallTime Wall => new(_time.GetUtcNow().ToUnixTimeMilliseconds());

    public CertificateReport Report() => _report with { At = Wall };

    /// <summary>Looks at the files until cancelled.</summary>
    public async Task WatchAsync(CancellationToken cancellation)
    {
        while (!cancellation.IsCancellationRequested)
        {
            await Task.WhenAny(Task.Delay(Interval, _time, cancellation));
            Look();
        }
    }

    /// <summary>Takes over what is new in the files, and says why when it cannot.</summary>
    public void Look()
    {
        try
        {
            var texts = TlsTexts.Read(_files);
            if (texts != _texts)
            {
                _current = LoadedCertificate.Of(texts, _files, _name);
                _report = NewReport();
                _texts = texts;
                Tell();
            }

            _fault = "";
            WarnOfEnd();
        }
        catch (ConfigException e)
        {
            // Once for each fault.
            if (e.Message != _fault) ShellLog.CertificateNotReplaced(_logger, _node, e.Message);
            _fault = e.Message;
        }
    }

    private CertificateReport NewReport() =>
        _current.Report with { Renewed = _files.InMemory is null ? null : Wall };

    private void Tell()
    {
        ShellLog.CertificateUsed(
            _logger, _node, _files.Certificate, CertificateFaults.Date(_current.Certificate.NotAfter));
        _warned = default;
        WarnOfEnd();
    }

    private void WarnOfEnd()
    {
        // A joined worker renews its certificate, and warns if it cannot.
        if (_files.InMemory is not null) return;
        var (now, held) = (_time.GetUtcNow(), CertificateJson.Of(Report()));
        if (held.Problem is null || now - _warned < WarnInterval) return;
        _warned = now;
        if (held.Problem == CertificateJson.AuthorityEnds)
            ShellLog.AuthorityEnds(_logger, _node, CertificateFaults.Date(held.AuthorityEnd));
        else ShellLog.CertificateEnds(_logger, _node, _files.Certificate, CertificateFaults.Date(held.End));
    }
}
