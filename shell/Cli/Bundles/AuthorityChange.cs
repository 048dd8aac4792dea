using System.Globalization;
using Hyperscale.Det.Nodes.ClusterReports;
using Hyperscale.Det.Shell.Io.Config;
using Hyperscale.Det.Shell.Io.Security;

namespace Hyperscale.Det.Shell.Cli.Bundles;

/// <summary>The steps that replace a cluster's authorities. Nodes of two neighbouring steps accept each
/// other.</summary>
internal enum AuthorityStep
{
    None,

    /// <summary>All trust the old and the new authorities.</summary>
    TrustBoth,

    /// <summary>The new authorities sign. Nodes get new keys, because an old one may be stolen.</summary>
    UseNew,

    DropOld,
}

/// <summary>Keeps the new authorities beside the old ones, until they take their place.</summary>
/// <remarks>One small file says which step counts, so an interrupted run leaves no half step.</remarks>
/// <param name="folder">The folder of <see cref="ClusterSecrets"/>.</param>
internal sealed class AuthorityChange(string folder)
{
    public const string Next = "next/";

    private const string StepFile = $"{Next}step";

    /// <exception cref="ConfigException">The file is damaged.</exception>
    public AuthorityStep Step => !File.Exists(PathOf(StepFile)) ? AuthorityStep.None
        : int.TryParse(TlsTexts.Read(PathOf(StepFile)), CultureInfo.InvariantCulture, out var step)
            && step is >= 1 and <= 3 ? (AuthorityStep)step
        : throw new ConfigException($"{PathOf(StepFile)} is damaged; write the last round into it, 1 or 2");

    /// <summary>Whether the old authority has ended. Then no node can connect, and there is nothing to wait
    /// for.</summary>
    public bool IsTooLate(DateTimeOffset now) => Read("ca").End <= now;

    public NewAuthorities NewOnes(ClusterFile cluster) => new(
        Read($"{Next}ca").Id, Read($"{Next}workers").Id,
        [.. cluster.Nodes.Select(node => node.Settings.Id.Name)]);

    /// <summary>Takes the next step, and returns it.</summary>
    public AuthorityStep Advance(string cluster, DateTimeOffset now)
    {
        if (Step == AuthorityStep.DropOld) return Step;
        if (!File.Exists(PathOf("ca.crt")))
            throw new ConfigException($"{PathOf("ca.crt")} does not exist, so there is nothing to replace");
        var next = IsTooLate(now) ? AuthorityStep.DropOld : Step + 1;
        if (Step == AuthorityStep.None)
        {
            Delete(Next);
            // Some clients try only the first authority of a name.
            var name = string.Create(CultureInfo.InvariantCulture, $"{cluster} {now.ToUnixTimeSeconds()}");
            ClusterAuthority.New(name, now).Write(PathOf($"{Next}ca.crt"), PathOf($"{Next}ca.key"));
            ClusterAuthority.NewForWorkers(name, now)
                .Write(PathOf($"{Next}workers.crt"), PathOf($"{Next}workers.key"));
        }

        SecretFile.MakeFolder(PathOf($"{Next}nodes"));
        SecretFile.Write(PathOf(StepFile), $"{(int)next}", isSecret: false, mayReplace: true);
        return next;
    }

    /// <summary>Carries out the last step if it is due, also the rest of an interrupted one.</summary>
    public void Finish()
    {
        if (Step != AuthorityStep.DropOld) return;
        foreach (var file in (string[])["ca.crt", "ca.key", "workers.crt", "workers.key"])
            if (File.Exists(PathOf(Next + file))) SecretFile.Move(PathOf(Next + file), PathOf(file));
        if (Directory.Exists(PathOf($"{Next}nodes")))
        {
            Delete("nodes");
            SecretFile.Move(PathOf($"{Next}nodes"), PathOf("nodes"));
        }

        Delete(Next);
    }

    /// <exception cref="ConfigException">The files cannot be used.</exception>
    public ClusterAuthority Read(string name) =>
        ClusterAuthority.Read(PathOf($"{name}.crt"), PathOf($"{name}.key"));

    private void Delete(string inner) => SecretFile.Delete(PathOf(inner));

    private string PathOf(string file) => Path.Combine(folder, file);
}
