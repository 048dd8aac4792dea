using Hyperscale.Det.Jobs.JobFile.Json;

namespace Hyperscale.Det.Jobs.JobFile;

/// <summary>Reads a text of a command: its program or an argument.</summary>
internal static class CommandPart
{
    public static string? Read(JsonValue at, TargetPlaceholder target, bool isProgram = false)
    {
        if (at.Text() is not { } part) return null;
        if (isProgram && part.Trim().Length == 0) at.Refuse("the name or path of a program");
        if (part.Contains('\0', StringComparison.Ordinal)) at.Refuse("a string without a NUL character");
        return target.Fill(at, part, JobLimits.CommandPartLengthMax, TextUse.Command);
    }
}
