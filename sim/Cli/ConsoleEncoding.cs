using System.Text;

namespace Hyperscale.Det.Sim.Cli;

/// <summary>Lets Windows print every letter. Its default code page changes the paths in printed commands.
/// </summary>
internal static class ConsoleEncoding
{
    public static void UseUnicode()
    {
        if (!OperatingSystem.IsWindows()) return;
        // UTF-8 would change the console's code page, also for the programs that run after this one.
        Console.OutputEncoding = Encoding.Unicode;
        if (Console.IsOutputRedirected) Console.SetOut(Utf8(Console.OpenStandardOutput()));
        if (Console.IsErrorRedirected) Console.SetError(Utf8(Console.OpenStandardError()));
    }

    private static StreamWriter Utf8(Stream stream) => new(stream) { AutoFlush = true, NewLine = "\n" };
}
