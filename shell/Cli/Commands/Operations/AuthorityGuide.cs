using Hyperscale.Det.Nodes.ClusterReports;
using Hyperscale.Det.Shell.Cli.Bundles;
using Hyperscale.Det.Shell.Cli.Client;
using Hyperscale.Det.Shell.Cli.Terminal;
using Hyperscale.Det.Shell.Io.Security;

namespace Hyperscale.Det.Shell.Cli.Commands.Operations;

/// <summary>The part of <c>setup</c> that leads an operator through replacing the authority.</summary>
/// <param name="folder">Has the bundles.</param>
internal sealed class AuthorityGuide(ClusterFile cluster, string folder, CliContext context)
{
    private const int NamedMax = 20;
    private const string Again = "run this command with --replace-authority";
    private const string Unchecked = "--force goes on unchecked; nodes that are behind are shut out";

    /// <summary>Asks the gates whether every node has the last step.</summary>
    /// <exception cref="CliException">The next step could shut a node out.</exception>
    public async Task CheckAsync(CancellationToken cancellation)
    {
        var change = new AuthorityChange(Path.Combine(folder, BundleWriter.Private));
        var step = change.Step;
        if (step is AuthorityStep.None or AuthorityStep.DropOld) return;
        if (change.IsTooLate(context.Time.GetUtcNow())) return;
        var (next, seen) = (change.NewOnes(cluster), await AskAsync(cancellation));
        var behind = step == AuthorityStep.TrustBoth ? next.NotTrustedBy(seen) : next.NotUsedBy(seen);
        if (behind.Count == 0) return;
        throw new CliException(ExitCode.Usage, [
            $"round {(int)step} has not reached every node, so nothing was changed",
            .. behind.Take(NamedMax),
            .. behind.Count > NamedMax ? [$"and {behind.Count - NamedMax} more"] : (string[])[],
            "copy the bundles to their hosts, and try again after 15 s. A joined worker follows when it "
            + "renews its certificate, or when you restart it with the token in the bundles",
            Unchecked,
        ]);
    }

    /// <summary>Says which step the bundles have, and what to do next.</summary>
    public void Tell(BundleChanges changes)
    {
        if (changes.AuthorityEndsSoon is { } end)
            context.Out.WriteLine(
                $"warning: a CA is valid only until {CertificateFaults.Date(end.UtcDateTime)}, and "
                + $"so are its certificates{(changes.Step == AuthorityStep.None ? $"; {Again}" : "")}");
        if (changes.Step == AuthorityStep.None) return;
        const string Copy = "copy the bundles to all hosts";
        string[] handOut =
        [
            $"give every client its folder in {Path.Combine(folder, "clients")} again, also Prometheus",
            .. cluster.JoinTokens.Select(token =>
                $"start new workers with the new text of {Path.Combine(folder, "join", token.Name)}.token"),
        ];
        var (state, tasks) = changes.Step switch
        {
            AuthorityStep.TrustBoth => ("the bundles trust the old and the new CA",
                (string[])[Copy, .. handOut, $"{Again}. It checks the nodes, but it cannot check clients"]),
            AuthorityStep.UseNew => ("the bundles have new keys, and certificates of the new CA",
                [Copy, Again]),
            _ => ("the bundles trust only the new CA",
                [Copy, .. handOut, "if a key was stolen, restart the nodes to end the open connections"]),
        };
        context.Out.WriteLine($"\nreplacing the CA, round {(int)changes.Step} of 3: {state}. Now:");
        foreach (var (index, task) in tasks.Index()) context.Out.WriteLine($"  {index + 1}. {task}");
    }

    private async Task<ClusterJson> AskAsync(CancellationToken cancellation)
    {
        // Every token may read. The gates know the oldest one best: a new one may not be copied yet.
        var token = new DirectoryInfo(Path.Combine(folder, BundleWriter.Private, "tokens")).GetFiles()
            .MinBy(file => file.LastWriteTimeUtc)
            ?? throw new CliException(ExitCode.Usage, "the bundles have no token; run 'hyperscale setup'");
        using var client = new GateClient(
            [.. cluster.GateUrls.Select(url => new Uri(url))], context.Time,
            GateTrust.Of(Path.Combine(folder, "clients", token.Name, "ca.crt")),
            TlsTexts.Read(token.FullName).Trim());
        try
        {
            return await client.ClusterAsync(cancellation);
        }
        catch (CliException e)
        {
            throw new CliException(
                e.Code, ["the nodes cannot be checked, so nothing was changed", .. e.Messages, Unchecked]);
        }
    }
}
