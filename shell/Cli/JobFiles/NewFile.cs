using Hyperscale.Det.Shell.Cli.Terminal;

namespace Hyperscale.Det.Shell.Cli.JobFiles;

internal static class NewFile
{
    /// <summary>Writes a file that does not exist yet.</summary>
    /// <exception cref="CliException">It exists, or it cannot be written.</exception>
    public static void Write(string file, string text)
    {
        if (File.Exists(file))
            throw new CliException(
                ExitCode.Usage, $"{file}: exists already; choose another name or remove it");
        try
        {
            using var stream = new FileStream(file, FileMode.CreateNew);
            stream.Write(System.Text.Encoding.UTF8.GetBytes(text));
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or ArgumentException)
        {
            throw new CliException(ExitCode.Usage, $"{file}: cannot be written: {e.Message}");
        }
    }
}
