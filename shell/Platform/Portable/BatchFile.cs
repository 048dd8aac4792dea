using System.Diagnostics;
using Hyperscale.Det.Shell.Platform.Ports;

namespace Hyperscale.Det.Shell.Platform.Portable;

/// <summary>Starts a <c>.bat</c> or <c>.cmd</c> file, as npm and JMeter install them on Windows.</summary>
/// <remarks>cmd reads the command line, and would take an argument's <c>&amp;</c> for a second command.
/// </remarks>
internal static class BatchFile
{
    public static bool Is(string program) =>
        Path.GetExtension(program).ToUpperInvariant() is ".BAT" or ".CMD";

    /// <exception cref="ProgramStartException">No quotes keep an argument as it is.</exception>
    public static ProcessStartInfo StartOf(string program, IEnumerable<string> arguments) => new(
        Path.Combine(Environment.SystemDirectory, "cmd.exe"),
        $"/d /v:off /s /c \"{string.Join(' ', arguments.Prepend(program).Select(Quoted))}\"");

    private static string Quoted(string word)
    {
        if (word.AsSpan().ContainsAny("%\r\n"))
            throw new ProgramStartException(
                "a batch file cannot get an argument with % or a line break; start its program directly");
        if (word != "" && word.All(c => char.IsAsciiLetterOrDigit(c) || c is '-' or '_' or '.' or '/'))
            return word;
        // Backslashes before a quote are halved by the program that gets them.
        var parts = word.Split('"').Select(part => part + part[part.TrimEnd('\\').Length..]);
        return $"\"{string.Join("\"\"", parts)}\"";
    }
}
