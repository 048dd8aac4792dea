using System.CommandLine;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Shell.Cli.Options;
using Hyperscale.Det.Shell.Cli.Terminal;
using Hyperscale.Det.Shell.Io.Security;

namespace Hyperscale.Det.Shell.Cli.Commands.Operations;

/// <summary>Makes the certificates of a cluster's nodes.</summary>
internal static class CertsCommand
{
    private const int DaysMax = 3650;

    private const string More = """
        Makes one certificate for each node file, and a certificate authority, ca.crt and ca.key. The
        files go where "tls" in the node file says. Without "tls" they go beside the node file; then add
        the line that the command prints, or let --edit do it.

        Existing files are kept. To replace certificates before they expire, or to add a --host, use --renew.
        Running nodes use the new files within seconds. The files of another node are never replaced.

        Who has ca.key can make a certificate for any node. Keep it off the nodes.

        Examples:
          hyperscale certs --edit --config gate-*.json manager-*.json worker-*.json
          hyperscale certs --config gate-1.json --host gates.example
          hyperscale certs --config gate-*.json --renew
        """;

    public static Command Create(CliContext context)
    {
        var config = new Option<string[]>("--config")
        {
            HelpName = "FILE",
            Description = "Configuration files of the nodes",
            Required = true,
            AllowMultipleArgumentsPerToken = true,
        };
        var hosts = new Option<string[]>("--host")
        {
            HelpName = "NAME",
            Description = "One more host name or IP address where clients reach the gates, such as that of a "
                + "load balancer. Repeat the option to name more",
            CustomParser = result => [.. result.Tokens.Select(token =>
            {
                if (Uri.CheckHostName(token.Value) == UriHostNameType.Unknown)
                    result.AddError($"--host: '{token.Value}' is not a host name or an IP address");
                return token.Value;
            })],
        };
        var days = OptionParsers.Whole("--days", 1, DaysMax, 365, "Days until the certificates expire");
        var renew = new Option<bool>("--renew") { Description = "Replace the nodes' certificates and keys" };
        var edit = new Option<bool>("--edit")
        {
            Description = "Add the line \"tls\" to the node files that do not have it",
        };
        var command = new DescribedCommand("certs", "Make the certificates of a cluster's nodes", More)
        {
            config, edit, hosts, days, renew,
        };
        command.SetAction(parsed =>
        {
            var nodes = parsed.GetRequiredValue(config).Select(CertifiedNode.Read).ToList();
            var wish = new Wish(
                parsed.GetValue(hosts) ?? [], TimeSpan.FromDays(parsed.GetValue(days)),
                parsed.GetValue(renew), parsed.GetValue(edit));
            return Run(nodes, wish, context);
        });
        return command;
    }

    private static int Run(List<CertifiedNode> nodes, Wish wish, CliContext context)
    {
        CheckTogether(nodes);
        if (nodes.Select(node => node.Clash()).OfType<string>().ToList() is { Count: > 0 } clashes)
            throw new CliException(ExitCode.Usage, clashes);
        if (!wish.IsRenewal) RefuseNewHosts(nodes, wish.Hosts);
        try
        {
            var authority = Authority(nodes[0], context);
            MakeWorkerAuthority(nodes, context);
            foreach (var node in nodes) Make(node, authority, wish, context);
            foreach (var node in nodes.Where(node => node.Settings.Tls is null))
            {
                if (wish.IsEdit) node.AddLine();
                context.Out.WriteLine(
                    $"{node.File}: {(wish.IsEdit ? "added" : "add this line")}\n  {node.Line}");
            }
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new CliException(ExitCode.Usage, $"cannot write certificates: {e.Message}");
        }

        return (int)ExitCode.Ok;
    }

    private static void CheckTogether(List<CertifiedNode> nodes)
    {
        var first = nodes[0];
        foreach (var node in nodes)
        {
            if (node.Cluster != first.Cluster)
                throw new CliException(
                    ExitCode.Usage, $"{node.File} is of cluster '{node.Cluster}', {first.File} of "
                    + $"'{first.Cluster}'; make the certificates of each cluster by themselves");
            if (node.Tls.Authority != first.Tls.Authority)
                throw new CliException(
                    ExitCode.Usage, $"{node.File} uses the CA {node.Tls.Authority}, {first.File} uses "
                    + $"{first.Tls.Authority}; all nodes of a cluster need the same one");
        }

        var users = nodes.GroupBy(node => node.Tls.Certificate).Concat(nodes.GroupBy(node => node.Tls.Key));
        if (users.FirstOrDefault(same => same.Count() > 1) is { } twice)
            throw new CliException(
                ExitCode.Usage, $"{string.Join(" and ", twice.Select(node => node.File))} use the same file "
                + $"{twice.Key}; every node needs its own certificate and key");
    }

    /// <summary>A certificate that is kept gets no new name, so clients would refuse the gate.</summary>
    private static void RefuseNewHosts(List<CertifiedNode> nodes, IReadOnlyList<string> hosts)
    {
        var faults = new List<string>();
        foreach (var gate in nodes.Where(node => node.Settings.Role == NodeRole.Gate))
        {
            using var held = gate.Held();
            var missing = hosts.Where(host => held?.MatchesHostname(host) == false).ToList();
            if (missing.Count == 0) continue;
            faults.Add(
                $"{Shown(gate.Tls.Certificate)} exists, and is not for {string.Join(", ", missing)}. Nothing "
                + "was changed. To replace it, add --renew");
        }

        if (faults.Count > 0) throw new CliException(ExitCode.Usage, faults);
    }

    private static ClusterAuthority Authority(CertifiedNode node, CliContext context)
    {
        var file = node.Tls.Authority;
        var keyFile = Path.ChangeExtension(file, ".key");
        if (File.Exists(file))
        {
            GitIgnore.AddFile(keyFile);
            if (File.Exists(keyFile)) return ClusterAuthority.Read(file, keyFile);
            throw new CliException(
                ExitCode.Usage, $"{keyFile} does not exist; copy the key of the CA {file} there, or "
                + $"delete {file} to start with a new certificate authority");
        }

        var authority = ClusterAuthority.New(node.Cluster, context.Time.GetUtcNow());
        authority.Write(file, keyFile);
        context.Out.WriteLine(
            $"created the certificate authority {Shown(file)}; keep {Shown(keyFile)} off the nodes");
        return authority;
    }

    private static void Make(CertifiedNode node, ClusterAuthority authority, Wish wish, CliContext context)
    {
        var (settings, files) = (node.Settings, node.Tls);
        GitIgnore.AddFile(files.Key);
        string[] existing = [.. new[] { files.Certificate, files.Key }.Where(File.Exists).Select(Shown)];
        if (!wish.IsRenewal && existing.Length > 0)
        {
            context.Out.WriteLine(
                $"{settings.Id}: kept {string.Join(" and ", existing)}; use --renew to make new ones");
            return;
        }

        var name = CertificateNames.Of(node.Cluster, settings.Role, settings.Id);
        // A renewed certificate keeps the names that were given by hand.
        var older = node.Held() is { } held ? CertificateNames.HostsOf(held) : [];
        var hosts = NodeHosts.Of(settings, [.. wish.Hosts, .. older]);
        var made = authority.Issue(name, hosts, context.Time.GetUtcNow(), wish.ValidFor);
        SecretFile.Write(files.Key, made.Key, isSecret: true, wish.IsRenewal);
        SecretFile.Write(files.Certificate, made.Certificate, isSecret: false, wish.IsRenewal);
        var served = hosts.Count == 0 ? "" : $", for {string.Join(", ", hosts)}";
        context.Out.WriteLine(
            $"{settings.Id}: created {Shown(files.Certificate)}, valid until "
            + $"{CertificateFaults.Date(made.End.UtcDateTime)}{served}");
    }

    /// <summary>Makes the authority for workers that join, where the first gate's file names one.</summary>
    private static void MakeWorkerAuthority(List<CertifiedNode> nodes, CliContext context)
    {
        if (nodes.Select(node => node.Settings.Join).FirstOrDefault(join => join?.Key.Length > 0)
            is not { } files || File.Exists(files.Authority) || File.Exists(files.Key))
            return;
        var authority = ClusterAuthority.NewForWorkers(nodes[0].Cluster, context.Time.GetUtcNow());
        authority.Write(files.Authority, files.Key);
        context.Out.WriteLine(
            $"created {Shown(files.Authority)} for all gates and managers, and its key {Shown(files.Key)} "
            + "for all gates");
    }

    private static string Shown(string path)
    {
        var relative = Path.GetRelativePath(".", path);
        return relative.StartsWith("..", StringComparison.Ordinal) ? path : relative;
    }

    private sealed record Wish(IReadOnlyList<string> Hosts, TimeSpan ValidFor, bool IsRenewal, bool IsEdit);
}
