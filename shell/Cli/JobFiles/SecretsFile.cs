using Hyperscale.Det.Shell.Cli.Terminal;
using Hyperscale.Det.Shell.Io.Security;

namespace Hyperscale.Det.Shell.Cli.JobFiles;

/// <summary>The file beside a job in which <c>convert</c> keeps its passwords, as lines of
/// <c>NAME=VALUE</c>. A value is the rest of its line, so it needs no quotes.</summary>
internal static class SecretsFile
{
    public static string PathOf(string jobFile) => Path.ChangeExtension(jobFile, ".secrets");

    /// <summary>Looks a variable up in the environment, and then in the job's file.</summary>
    /// <exception cref="IOException">The file cannot be read.</exception>
    public static Func<string, string?> OpenEnvironment(string jobFile)
    {
        var saved = new Dictionary<string, string>();
        var path = PathOf(jobFile);
        foreach (var line in File.Exists(path) ? File.ReadAllLines(path) : [])
            if (line.Split('=', 2) is [var name, var value]) saved[name.Trim()] = value;

        return name => Environment.GetEnvironmentVariable(name) is { Length: > 0 } set
            ? set
            : saved.GetValueOrDefault(name);
    }

    /// <exception cref="CliException">The file cannot be written.</exception>
    public static void Write(string jobFile, IEnumerable<(string Name, string Value)> variables)
    {
        var path = PathOf(jobFile);
        var lines = variables.Select(variable => $"{variable.Name}={variable.Value}");
        try
        {
            GitIgnore.AddFile(path);
            SecretFile.Write(path, string.Join('\n', lines), isSecret: true, mayReplace: true);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new CliException(ExitCode.Usage, $"{path}: cannot be written: {e.Message}");
        }
    }
}
