using System.CommandLine;
using Hyperscale.Det.Shell.Cli.Bundles;
using Hyperscale.Det.Shell.Cli.Options;
using Hyperscale.Det.Shell.Cli.Terminal;
using Hyperscale.Det.Shell.Io.Security;

namespace Hyperscale.Det.Shell.Cli.Commands.Operations;

/// <summary>Makes a bundle for each host from the file that describes a cluster.</summary>
internal static class SetupCommand
{
    private const string More = """
        The cluster file names the hosts:

          clusterId: shop
          gates: { gate-1: 10.0.0.1, gate-2: 10.0.0.2, gate-3: 10.0.0.3 }
          datacenters:
            east:
              managers: { manager-1: 10.0.1.1 }
              workers: { worker-1: { host: 10.0.1.2, cores: 8 } }

        Copy bundles/hosts/HOST to each host, and start it there with 'hyperscale up'. Clients read
        bundles/clients/NAME/env. Keep bundles/private safe, and off the nodes.

        Run it again after each change. It keeps the certificate authority (CA), all keys and all tokens,
        renews certificates that end within 90 days, and says which bundles changed. The number of gates,
        or of a datacenter's managers, changes only while they are stopped, with 'hyperscale resize'.

        --replace-authority replaces the CA in three rounds, while jobs go on. Each call does one round
        and says what to do next. It first asks the gates whether all nodes have the last round.

        Examples:
          hyperscale setup cluster.yaml
          hyperscale setup cluster.yaml --replace-authority
        """;

    public static Command Create(CliContext context)
    {
        var file = new Argument<string>("FILE") { Description = "The cluster file, in YAML or JSON" };
        var into = new Option<string?>("--out")
        {
            HelpName = "DIR",
            Description = "Where the bundles go [default: the folder bundles beside the cluster file]",
        };
        var replace = new Option<bool>("--replace-authority")
        {
            Description = "Do the next round of replacing the certificate authority and all nodes' keys",
        };
        var force = new Option<bool>("--force") { Description = "Do that round without asking the gates" };
        var command = new DescribedCommand("setup", "Make a bundle for each host of a cluster", More)
        {
            file, into, replace, force,
        };
        command.SetAction(async (parsed, cancellation) =>
        {
            var (takesStep, isForced) = (parsed.GetValue(replace), parsed.GetValue(force));
            if (isForced && !takesStep)
                throw new CliException(ExitCode.Usage, "--force needs --replace-authority");
            var path = parsed.GetRequiredValue(file);
            var cluster = ClusterFileReader.Read(path);
            var folder = parsed.GetValue(into) ?? Path.Combine(Path.GetDirectoryName(path)!, "bundles");
            try
            {
                var guide = new AuthorityGuide(cluster, folder, context);
                if (takesStep && !isForced) await guide.CheckAsync(cancellation);
                var writer = new BundleWriter(cluster, Path.GetFileName(path), folder);
                var changes = writer.Write(context.Time.GetUtcNow(), takesStep);
                Tell(cluster, folder, changes, context);
                guide.Tell(changes);
                return (int)ExitCode.Ok;
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException or ArgumentException)
            {
                throw new CliException(ExitCode.Usage, $"cannot write the bundles: {e.Message}");
            }
        });
        return command;
    }

    private static void Tell(ClusterFile cluster, string folder, BundleChanges changes, CliContext context)
    {
        var hosts = cluster.Nodes.ToLookup(node => BundleWriter.FolderOf(node.Host));
        foreach (var values in cluster.Pods.Select(HelmValues.FileOf))
            context.Out.WriteLine($"{Shown(values)}: " + (
                changes.Added.Contains(values) ? "new; give it to 'helm install' with --values"
                : changes.Changed.Contains(values) ? "changed; give it to 'helm upgrade'"
                : "unchanged"));
        foreach (var host in hosts.Where(host => host.Except(cluster.Pods.SelectMany(cluster.NodesOf)).Any()))
            context.Out.WriteLine(
                $"{Shown(host.Key)} ({string.Join(", ", host.Select(node => node.Settings.Id))}): "
                + StateOf(host.Key, changes));
        foreach (var file in changes.Changed.Where(file => Path.GetFileName(file) == Bundle.Nodes))
            if (Path.GetDirectoryName(file) is { } host && !hosts.Contains(host))
                context.Out.WriteLine($"{Shown(host)}: has no nodes any more; drain and stop them there");
        foreach (var (name, _) in cluster.Tokens)
            context.Out.WriteLine($"client {name}: source {Shown($"clients/{name}/env")}");
        foreach (var token in changes.JoinTokens)
            context.Out.WriteLine(
                $"join token {Shown($"join/{token.Name}.token")}: for {token.Datacenter}, "
                + (token.Expires > context.Time.GetUtcNow() ? "valid until " : "expired on ")
                + CertificateFaults.Date(token.Expires.UtcDateTime));
        foreach (var name in changes.Revoked)
            context.Out.WriteLine($"token {name}: is revoked once the gates have their new bundles");
        context.Out.WriteLine($"keep {Shown(BundleWriter.Private)} safe, and off the nodes");
        if (changes.Resized.Count > 0)
            context.Out.WriteLine(
                "The gates or managers have changed, and that works only while they are stopped. "
                + $"{string.Join(", ", changes.Resized)} will not start with the new files until 'hyperscale "
                + "resize' has moved their data. See 'hyperscale resize --help'");

        string Shown(string path) => Path.Combine(folder, path);
    }

    private static string StateOf(string host, BundleChanges changes)
    {
        var isResized = changes.Resized.Count > 0;
        if (changes.Added.Contains($"{host}/{Bundle.Nodes}"))
            return isResized
                ? "new; copy it to the host, and run 'hyperscale up' there after the resize"
                : "new; copy it to the host, and run 'hyperscale up' there, "
                    + "with --init if its cluster or datacenter is new";
        var touched = changes.Added.Concat(changes.Changed)
            .Where(file => file.StartsWith($"{host}/", StringComparison.Ordinal)).ToList();
        if (touched.Count == 0) return "unchanged";
        if (isResized) return "changed; copy it to the host as a step of the resize";
        // Running nodes read certificates, tokens and addresses again, but not the rest of their files.
        return touched.Any(file => Path.GetDirectoryName(file) == host)
            ? "changed; copy it to the host, and restart its nodes unless only a peer's address changed"
            : "changed; copy it to the host, no restart is needed";
    }
}
