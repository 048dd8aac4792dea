using System.Text;
using Spectre.Console;

namespace Hyperscale.Det.Shell.Terminal;

/// <summary>Makes the console of Windows show what other terminals show.</summary>
internal static class WindowsConsole
{
    /// <summary>Files and pipes get UTF-8. The console gets UTF-16, which needs no change of its code page;
    /// that would outlast this process.</summary>
    public static void UseUnicode()
    {
        Console.OutputEncoding = Encoding.Unicode;
        if (Console.IsOutputRedirected) Console.SetOut(Utf8Writer(Console.OpenStandardOutput()));
        if (Console.IsErrorRedirected) Console.SetError(Utf8Writer(Console.OpenStandardError()));
    }

    /// <summary>Switches the codes for colors and the cursor on; false if this console has none.</summary>
    public static bool TryUseAnsi() =>
        AnsiConsole.Create(new AnsiConsoleSettings()).Profile.Capabilities.Ansi;

    private static StreamWriter Utf8Writer(Stream stream) =>
        new(stream, new UTF8Encoding(encoderShouldEmitUTF8Identifier: false)) { AutoFlush = true };
}
