using System.Security.Cryptography;
using System.Text;
using Hyperscale.Det.Decisions.IdempotentSubmissions;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Shell.Node.Json;

namespace Hyperscale.Det.Shell.Cli.Client;

/// <summary>Remembers the key and the jobs of a search until it ends. If the client is lost, the same command
/// finds them here, also after the gates have forgotten the keys of the first steps.</summary>
/// <remarks>The first line of the file is the search's key. Each further line is a job.</remarks>
internal sealed class SearchBookmark
{
    /// <summary>Older steps say too little about the target of today.</summary>
    private static readonly TimeSpan AgeMax = TimeSpan.FromHours(1);

    private readonly List<string> _jobs = [];
    private readonly Action<string> _note;
    private string? _path;

    /// <summary>Remembers nothing: for a cluster that ends with this process.</summary>
    public SearchBookmark(IdempotencyKey key, Action<string> note) => (Key, _note) = (key, note);

    public IdempotencyKey Key { get; private set; }

    /// <summary>Whether an earlier command has started the search.</summary>
    public bool IsTakenUp { get; private set; }

    /// <param name="command">Everything that makes a search another one.</param>
    /// <param name="key">For a new search.</param>
    /// <param name="note">Gets the reason why the file cannot be used.</param>
    public static SearchBookmark Open(
        string directory, string command, IdempotencyKey key, DateTimeOffset now, Action<string> note)
    {
        var name = Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(command)));
        var bookmark = new SearchBookmark(key, note) { _path = Path.Combine(directory, name) };
        bookmark.Try(path =>
        {
            foreach (var file in Directory.CreateDirectory(directory).GetFiles())
                if (now - file.LastWriteTimeUtc > AgeMax) file.Delete();
            if (!File.Exists(path) || File.ReadAllLines(path) is not [var first, .. var jobs]) return;
            if (!IdempotencyKey.TryParse(first, out var known)) return;
            (bookmark.Key, bookmark.IsTakenUp) = (known, true);
            bookmark._jobs.AddRange(jobs);
        });
        // The key must be safe before the first job uses it.
        bookmark.Save();
        return bookmark;
    }

    /// <summary>The id of the job that has this name in the search; null if none is remembered.</summary>
    public JobId? Find(string name) =>
        _jobs.Select(line => line.Split(' ')).LastOrDefault(words => words[0] == name) is [_, var text, _]
        && JobId.TryParse(text, out var id)
            ? id
            : null;

    /// <summary>Whether it is the job that was remembered. A new cluster at the same address gives out the
    /// same ids again.</summary>
    public bool Has(string name, StatusJson job) => _jobs.Contains(LineOf(name, job));

    public void Add(string name, StatusJson job)
    {
        _jobs.Add(LineOf(name, job));
        Save();
    }

    /// <summary>The search has ended, so the same command starts a new one.</summary>
    public void Remove() => Try(File.Delete);

    private static string LineOf(string name, StatusJson job) =>
        $"{name} {job.Id} {WallTimeConverter.Text(job.Submitted)}";

    private void Save() => Try(path =>
    {
        File.WriteAllLines(path + ".new", [Key.Text, .. _jobs]);
        File.Move(path + ".new", path, overwrite: true);
    });

    private void Try(Action<string> action)
    {
        if (_path is null) return;
        try
        {
            action(_path);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            _path = null;
            _note($"cannot remember this search: {e.Message}; to go on after a lost client, add "
                + $"--idempotency-key '{Key}'");
        }
    }
}
