using Hyperscale.Det.Kernel;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Shell.Io.Config;
using Hyperscale.Det.Shell.Io.Security;
using Hyperscale.Det.Tests.Shell.Io.Transport;

namespace Hyperscale.Det.Tests.Shell.Io.Security;

/// <summary>A node uses new certificate files without a restart.</summary>
public sealed class NodeCertificatesTests : IDisposable
{
    private static readonly string Name = CertificateFolder.NameOf(NodeRole.Worker, TestPeer.Worker);

    private readonly CertificateFolder _folder = new();
    private readonly LogLines _log = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task New_connections_use_the_new_certificate_and_old_ones_go_on()
    {
        var manager = CertificateFolder.NameOf(NodeRole.Manager, TestPeer.Manager);
        var rotated = _folder.Of(NodeRole.Manager, TestPeer.Manager, _log);
        await using var listening = TestPeer.Listening(
            TestPeer.Manager, NodeRole.Manager, certificates: rotated);
        var address = TestPeer.Addresses(listening);
        await using var worker = TestPeer.Dialing(
            TestPeer.Worker, NodeRole.Worker, address,
            certificates: _folder.Of(NodeRole.Worker, TestPeer.Worker));
        worker.Send(TestPeer.Manager, TestPeer.Slot(1));
        await listening.ReceivesAsync(TestPeer.Worker, TestPeer.Slot(1));
        var old = rotated.Current.Certificate.SerialNumber;

        _folder.Write(manager);
        // The node finds the new files by itself.
        await _log.NextAsync("uses the certificate");
        await _log.NextAsync("uses the certificate");

        Assert.NotEqual(old, rotated.Current.Certificate.SerialNumber);
        worker.Send(TestPeer.Manager, TestPeer.Slot(2));
        await listening.ReceivesAsync(TestPeer.Worker, TestPeer.Slot(2));
        var second = NodeId.Of("worker-2");
        await using var newcomer = TestPeer.Dialing(
            second, NodeRole.Worker, address, certificates: _folder.Of(NodeRole.Worker, second));
        newcomer.Send(TestPeer.Manager, TestPeer.Slot(3));
        await listening.ReceivesAsync(second, TestPeer.Slot(3));
    }

    [Theory]
    [InlineData("half", "has no certificate in PEM format")]
    [InlineData("empty", "has no certificate in PEM format")]
    [InlineData("only one", "is not the key of")]
    [InlineData("missing", "does not exist")]
    public async Task Files_that_cannot_be_used_change_nothing_until_they_can(string what, string reason)
    {
        var files = _folder.Write(Name);
        var certificates = new NodeCertificates(files, TestPeer.Worker, Name, TimeProvider.System, _log);
        var old = certificates.Current;
        var text = _folder.Issue(Name).Certificate;

        if (what == "missing") File.Delete(files.Certificate);
        else
            await File.WriteAllTextAsync(
                files.Certificate,
                what switch { "half" => text[..(text.Length / 2)], "empty" => "", _ => text },
                TestContext.Current.CancellationToken);
        certificates.Look();

        Assert.Contains(reason, await _log.NextAsync("keeps the certificate"), StringComparison.Ordinal);
        Assert.Same(old, certificates.Current);
        _folder.Write(Name);
        certificates.Look();
        Assert.NotSame(old, certificates.Current);
    }

    [Fact]
    public void A_certificate_for_another_node_is_refused_at_the_start()
    {
        var files = _folder.Write(Name);
        var needed = CertificateFolder.NameOf(NodeRole.Gate, TestPeer.GateOne);

        var fault = Assert.Throws<ConfigException>(
            () => new NodeCertificates(files, TestPeer.GateOne, needed, TimeProvider.System, _log));

        Assert.Equal($"{files.Certificate} is for {Name}; this node needs one for {needed}. "
            + "'hyperscale certs --config FILE' says how to get it", fault.Message);
    }

    [Fact]
    public async Task The_log_warns_before_a_certificate_expires()
    {
        _folder.Of(NodeRole.Worker, TestPeer.Worker, _log);

        await _log.NextAsync("replace the file before that time");
    }
}
