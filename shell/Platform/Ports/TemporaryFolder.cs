using System.Security.Cryptography;

namespace Hyperscale.Det.Shell.Platform.Ports;

/// <summary>Folders whose content nobody needs after a run.</summary>
internal static class TemporaryFolder
{
    /// <summary>A path that nobody can guess. It does not make the folder.</summary>
    public static string NewPath(string parent, string prefix) =>
        Path.Combine(parent, prefix + RandomNumberGenerator.GetHexString(16, lowercase: true));

    /// <summary>Deletes a folder with its content, as far as the system allows.</summary>
    public static void Delete(string folder)
    {
        try
        {
            Directory.Delete(folder, recursive: true);
        }
        // A workload or a virus scanner may hold files. The rest goes with the node or the temporary files.
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
        }
    }
}
