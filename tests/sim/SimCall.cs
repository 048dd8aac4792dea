using System.Text;
using Hyperscale.Det.Sim.Cli;

namespace Hyperscale.Det.Tests.Sim;

/// <summary>Runs a command of the simulator in this process, which has already compiled its code.</summary>
internal static class SimCall
{
    private static readonly AsyncLocal<TextWriter?> Caller = new();

    static SimCall()
    {
        Console.SetOut(new ByCaller(Console.Out));
        Console.SetError(new ByCaller(Console.Error));
    }

    public static Task<(int ExitCode, string Output)> Run(params string[] arguments) => Task.Run(() =>
    {
        using var output = new StringWriter();
        Caller.Value = TextWriter.Synchronized(output);
        return (SimCommands.Invoke(arguments, active: null), output.ToString());
    });

    /// <summary>Commands write to the console, and several run at once.</summary>
    private sealed class ByCaller(TextWriter console) : TextWriter
    {
        public override Encoding Encoding => Encoding.UTF8;

        public override void Write(char value) => (Caller.Value ?? console).Write(value);

        public override void Write(string? value) => (Caller.Value ?? console).Write(value);
    }
}
