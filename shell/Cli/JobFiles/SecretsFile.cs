using Hyperscale.Det.Jobs.JobFile.Json;
using Hyperscale.Det.Shell.Cli.Terminal;
using Hyperscale.Det.Shell.Io.Security;

namespace Hyperscale.Det.Shell.Cli.JobFiles;

/// <summary>The file beside a job in which <c>convert</c> keeps its passwords, as lines of
/// <c>NAME=VALUE</c>. A value is the rest of its line, so it needs no quotes.</summary>
internal static class SecretsFile
{
    public static string PathOf(string jobFile) => Path.ChangeExtension(jobFile, ".secrets");

    /// <returns>Of two values with the same name, the later one first.</returns>
    /// <exception cref="CliException">The file cannot be read.</exception>
    public static IEnumerable<SavedValue> Read(string jobFile)
    {
        var path = PathOf(jobFile);
        if (!File.Exists(path)) yield break;

        var saved = WrittenFiles.Read(path, out var fault)
            ?? throw new CliException(ExitCode.Usage, $"{path}: {fault}");
        using var text = new StreamReader(new MemoryStream(saved));
        foreach (var line in text.ReadToEnd().Split('\r', '\n').Reverse())
            if (line.Split('=', 2) is [var name, var value])
                yield return new SavedValue(name.Trim(), value, path) { IsOnlyForEnv = true };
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
