using System.Globalization;

namespace Hyperscale.Det.Benchmarks;

/// <summary>The words after the name of a benchmark.</summary>
internal sealed class BenchmarkOptions(string[] words)
{
    private const int WrongUse = 2;

    /// <returns>The exit code.</returns>
    public static int Refuse(string fault)
    {
        Console.Error.WriteLine(fault);
        return WrongUse;
    }

    public string? ValueOf(string option) =>
        Array.IndexOf(words, option) is >= 0 and var at ? words.ElementAtOrDefault(at + 1) ?? "" : null;

    public string? FileOf(string option) =>
        ValueOf(option) is { } file ? Path.Combine(Environment.CurrentDirectory, file) : null;

    /// <summary>0 if it is no number.</summary>
    public int? NumberOf(string option) =>
        ValueOf(option) is not { } text ? null
        : int.TryParse(text, CultureInfo.InvariantCulture, out var number) ? number : 0;
}
