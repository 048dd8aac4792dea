using System.Globalization;
using System.Text;
using Spectre.Console;

namespace Hyperscale.Det.Shell.Cli.Terminal;

/// <summary>Makes the console of Windows show what other terminals show.</summary>
internal static class WindowsConsole
{
    /// <summary>Files and pipes get UTF-8. The console gets UTF-16, which needs no change of its code page;
    /// that would outlast this process.</summary>
    public static void UseUnicode()
    {
        Console.OutputEncoding = Encoding.Unicode;
        Console.SetOut(
            Console.IsOutputRedirected ? Utf8Writer(Console.OpenStandardOutput()) : new Lines(Console.Out));
        Console.SetError(
            Console.IsErrorRedirected ? Utf8Writer(Console.OpenStandardError()) : new Lines(Console.Error));
    }

    /// <summary>Switches the codes for colors and the cursor on; false if this console has none.</summary>
    public static bool TryUseAnsi() =>
        AnsiConsole.Create(new AnsiConsoleSettings()).Profile.Capabilities.Ansi;

    private static StreamWriter Utf8Writer(Stream stream) =>
        new(stream, new UTF8Encoding(encoderShouldEmitUTF8Identifier: false)) { AutoFlush = true };

    // After TryUseAnsi, a line feed alone does not go back to the first column.
    private sealed class Lines(TextWriter console) : TextWriter(CultureInfo.InvariantCulture)
    {
        public override Encoding Encoding => console.Encoding;

        public override void Write(char value) => Write(value.ToString());

        public override void Write(char[] buffer, int index, int count) =>
            Write(new string(buffer, index, count));

        public override void Write(string? value) =>
            console.Write(value?.Replace("\n", "\r\n", StringComparison.Ordinal));
    }
}
