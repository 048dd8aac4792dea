using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes.Layouts;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Shell.Io.Config;
using Hyperscale.Det.Shell.Io.Security;
using Hyperscale.Det.Shell.Node.Joining;
using Hyperscale.Det.Shell.Platform;

namespace Hyperscale.Det.Shell.Cli.Bundles;

/// <summary>What a run of <c>setup</c> did.</summary>
/// <param name="Added">Files that are new, relative to the folder.</param>
/// <param name="Changed">Files that were replaced or deleted.</param>
/// <param name="Step">How far the authority is replaced in these bundles.</param>
internal sealed record BundleChanges(
    IReadOnlyList<string> Added, IReadOnlyList<string> Changed, IReadOnlyList<string> Revoked,
    IReadOnlyList<JoinToken> JoinTokens, AuthorityStep Step, DateTimeOffset? AuthorityEndsSoon)
{
    /// <summary>The nodes whose data directories no longer fit their files.</summary>
    public IReadOnlyList<NodeId> Resized { get; init; } = [];
}

/// <summary>Makes the bundles of hosts and clients from a cluster file.</summary>
/// <remarks>It deletes only files that it has made itself, because nodes may keep their data in the
/// bundles.</remarks>
/// <param name="source">The name of the cluster file.</param>
internal sealed class BundleWriter(ClusterFile cluster, string source, string folder)
{
    public const string Private = "private";

    private const string Made = $"{Private}/made.txt";
    private const string Origin = $"{Private}/cluster.txt";

    private readonly SortedDictionary<string, (string Text, bool IsSecret)> _files =
        new(StringComparer.Ordinal);

    // A colon would confuse scp.
    public static string FolderOf(string host) => $"hosts/{host.Replace(':', '_')}";

    /// <param name="takesStep">Whether to take the next step of replacing the authority.</param>
    /// <exception cref="ConfigException">The folder has files that cannot be used.</exception>
    /// <exception cref="IOException">It cannot be written.</exception>
    public BundleChanges Write(DateTimeOffset now, bool takesStep = false)
    {
        if (Directory.Exists(PathOf("hosts")) && !File.Exists(PathOf($"{Private}/ca.crt")))
            throw new ConfigException(
                $"{PathOf($"{Private}/ca.crt")} does not exist, but {PathOf("hosts")} does. Put the folder "
                + $"'{Private}' back, or name a new folder with --out to start a new cluster");
        // A restore changes the id, and a file can be renamed. But both at once is another cluster.
        if (File.Exists(PathOf(Origin)) && File.ReadAllLines(PathOf(Origin)) is [var id, var file]
            && id != cluster.Name && file != source)
            throw new ConfigException(
                $"{folder} has the bundles of cluster '{id}' from {file}; name another folder with --out");
        var change = new AuthorityChange(PathOf(Private));
        var step = takesStep ? change.Advance(cluster.Name, now) : change.Step;
        if (!Directory.Exists(folder))
        {
            var above = Path.GetDirectoryName(PathOf("."))!;
            SecretFile.MakeFolder(above);
            Os.Files.MakeDirectory(folder);
            Os.Files.SyncNames(above);
        }

        GitIgnore.AddFolder(PathOf(Private));
        var secrets = new ClusterSecrets(PathOf(Private), cluster.Name, now);
        var joinTokens = cluster.JoinTokens.Select(secrets.Of).ToList();
        var known = joinTokens.ConvertAll(token => token.Known);
        foreach (var node in cluster.Nodes) AddNode(node, secrets, known);
        foreach (var (name, _) in cluster.Tokens) AddClient(name, secrets);
        foreach (var (token, text) in joinTokens) _files[$"join/{token.Name}.token"] = (text.Text, true);
        var values = new HelmValues(cluster, _files.ToDictionary(one => one.Key, one => one.Value.Text));
        foreach (var pods in cluster.Pods) _files[HelmValues.FileOf(pods)] = (values.TextOf(pods), true);
        _files[Origin] = ($"{cluster.Name}\n{source}", false);
        var revoked = secrets.Revoke(cluster);
        List<NodeId> resized = [.. cluster.Nodes.Where(IsResized).Select(node => node.Settings.Id)];
        var (added, changed) = Store();
        return new BundleChanges(added, changed, revoked, known, step, secrets.AuthorityEndsSoon)
        {
            Resized = resized,
        };
    }

    private bool IsResized(PlannedNode node)
    {
        var (settings, file) = (node.Settings, PathOf($"{FolderOf(node.Host)}/{node.Name}.json"));
        if (settings.Role == NodeRole.Worker || !File.Exists(file)) return false;
        try
        {
            var earlier = DataLayout.Of(NodeSettingsReader.Read(file).Topology, settings.Id);
            return earlier.ChangesTo(DataLayout.Of(settings.Topology, settings.Id)).Count > 0;
        }
        // No node has run with such a file, and this run replaces it.
        catch (ConfigException)
        {
            return false;
        }
    }

    private void AddNode(PlannedNode node, ClusterSecrets secrets, IReadOnlyList<JoinToken> joinTokens)
    {
        var (certificate, key) = secrets.Of(node, cluster.ClientHosts);
        var neighbours = cluster.Nodes.Where(other => other.Host == node.Host);
        Add(GitIgnore.Name, GitIgnore.Everything);
        Add(Bundle.Nodes, string.Join('\n', neighbours.Select(other => $"{other.Name}.json")));
        Add($"{node.Name}.json", node.FileText);
        Add(Bundle.CertificateOf(node.Name), certificate);
        Add(Bundle.KeyOf(node.Name), key, isSecret: true);
        Add(Bundle.Authority, secrets.Trusted);
        if (node.Settings.AsksForTokens)
            Add(Bundle.Tokens, Bundle.TokensText(
                cluster.Tokens.Select(token => (token.Name, token.Fields, secrets.TokenOf(token.Name)))));
        if (node.Settings.Role == NodeRole.Worker) return;
        Add(Bundle.WorkerAuthority, secrets.TrustedForWorkers);
        if (node.Settings.Role == NodeRole.Manager) return;
        Add(Bundle.WorkerAuthorityKey, secrets.Workers.KeyPem, isSecret: true);
        Add(Bundle.JoinTokens, JoinTokensFile.TextOf(joinTokens));

        void Add(string file, string text, bool isSecret = false) =>
            _files[$"{FolderOf(node.Host)}/{file}"] = (text, isSecret);
    }

    private void AddClient(string name, ClusterSecrets secrets)
    {
        _files[$"clients/{name}/{GitIgnore.Name}"] = (GitIgnore.Everything, false);
        _files[$"clients/{name}/ca.crt"] = (secrets.Trusted, false);
        // Apart from ca.crt: everybody with a join token can get a certificate from this authority.
        if (cluster.JoinTokens.Count > 0)
            _files[$"clients/{name}/workers.crt"] = (secrets.TrustedForWorkers, false);
        _files[$"clients/{name}/env"] = ($$"""
            # Read this file with 'source' in bash or zsh.
            export HYPERSCALE_GATE='{{string.Join(',', cluster.GateUrls)}}'
            export HYPERSCALE_TOKEN='{{secrets.TokenOf(name)}}'
            export HYPERSCALE_CA="$(realpath "$(dirname "${BASH_SOURCE:-$0}")")/ca.crt"
            """, true);
    }

    private (List<string> Added, List<string> Changed) Store()
    {
        var earlier = File.Exists(PathOf(Made)) ? File.ReadAllLines(PathOf(Made)) : [];
        // First, so that an interrupted run leaves no file that the next one does not know.
        Note(earlier.Union(_files.Keys));
        // Not the whole folder, because --out can name one that has the user's files too. The folders of
        // hosts and clients have their own file, because they are copied elsewhere.
        foreach (var inner in _files.Keys.Select(file => file.Split('/')[0]).Distinct())
            GitIgnore.AddFolder(PathOf(inner));
        List<string> added = [], changed = [];
        foreach (var (file, (text, isSecret)) in _files)
        {
            var exists = File.Exists(PathOf(file));
            if (exists && File.ReadAllText(PathOf(file)) == $"{text}\n") continue;
            SecretFile.Write(PathOf(file), text, isSecret, mayReplace: true);
            (exists ? changed : added).Add(file);
        }

        foreach (var file in earlier.Except(_files.Keys).Where(file => File.Exists(PathOf(file))))
        {
            Delete(file);
            changed.Add(file);
        }

        Note(_files.Keys);
        return (added, changed);
    }

    private void Delete(string file)
    {
        SecretFile.Delete(PathOf(file));
        for (var above = Path.GetDirectoryName(file); above is { Length: > 0 };
            above = Path.GetDirectoryName(above))
        {
            if (Directory.EnumerateFileSystemEntries(PathOf(above)).Any()) return;
            SecretFile.Delete(PathOf(above));
        }
    }

    private void Note(IEnumerable<string> files) =>
        SecretFile.Write(PathOf(Made), string.Join('\n', files), isSecret: false, mayReplace: true);

    private string PathOf(string file) => Path.GetFullPath(Path.Combine(folder, file));
}
