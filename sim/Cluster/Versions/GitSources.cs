using System.ComponentModel;
using System.Diagnostics;
using System.Formats.Tar;

namespace Hyperscale.Det.Sim.Cluster.Versions;

/// <summary>Reads the sources of core at a commit of the current checkout.</summary>
internal static class GitSources
{
    /// <summary>The text of each file, by path.</summary>
    /// <exception cref="MissingBuildException">Git does not have them.</exception>
    public static SortedDictionary<string, string> At(string commit)
    {
        using var top = new StreamReader(Git(commit, "rev-parse", "--show-toplevel"));
        using var archive = new TarReader(
            Git(commit, "-C", top.ReadLine()!, "archive", "--end-of-options", commit, "core"));
        var sources = new SortedDictionary<string, string>(StringComparer.Ordinal);
        while (archive.GetNextEntry() is { } entry)
        {
            if (entry.DataStream is null || !entry.Name.EndsWith(".cs", StringComparison.Ordinal)) continue;
            using var text = new StreamReader(entry.DataStream, leaveOpen: true);
            // With core.autocrlf, git converts line ends in archives too.
            sources.Add(entry.Name, text.ReadToEnd().ReplaceLineEndings("\n"));
        }

        return sources;
    }

    private static MemoryStream Git(string commit, params string[] arguments)
    {
        try
        {
            using var git = Process.Start(new ProcessStartInfo("git", arguments)
            {
                RedirectStandardOutput = true,
                RedirectStandardError = true,
            })!;
            var errors = git.StandardError.ReadToEndAsync();
            var output = new MemoryStream();
            git.StandardOutput.BaseStream.CopyTo(output);
            git.WaitForExit();
            output.Position = 0;
            return git.ExitCode == 0 ? output : throw new MissingBuildException(commit, errors.Result.Trim());
        }
        catch (Win32Exception)
        {
            throw new MissingBuildException(commit, "git is not installed");
        }
    }
}
