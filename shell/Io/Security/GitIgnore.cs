using System.Text.RegularExpressions;

namespace Hyperscale.Det.Shell.Io.Security;

/// <summary>Keeps <c>git add</c> from taking keys and tokens. Call it before they are written.</summary>
internal static partial class GitIgnore
{
    public const string Name = ".gitignore";
    public const string Everything = "*";

    /// <summary>For a folder of our own.</summary>
    public static void AddFolder(string folder) => AddLine(folder, Everything);

    /// <summary>For a file in a folder that may have the user's files too.</summary>
    public static void AddFile(string file)
    {
        var pattern = SpecialCharacter().Replace(Path.GetFileName(file), @"\$0");
        AddLine(Path.GetDirectoryName(Path.GetFullPath(file))!, $"/{pattern}");
    }

    private static void AddLine(string folder, string line)
    {
        var path = Path.Combine(folder, Name);
        var text = File.Exists(path) ? File.ReadAllText(path) : "";
        var lines = text.Split('\n', StringSplitOptions.TrimEntries);
        if (lines.Contains(line) || lines is [Everything, ""]) return;

        SecretFile.MakeFolder(folder);
        SecretFile.Rewrite(path, text is "" or [.., '\n'] ? $"{text}{line}\n" : $"{text}\n{line}\n");
    }

    [GeneratedRegex(@"[\\*?\[ ]")]
    private static partial Regex SpecialCharacter();
}
