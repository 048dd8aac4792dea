using System.Globalization;

namespace Hyperscale.Det.Benchmarks;

/// <summary>Prints a table row by row, as the manual has it.</summary>
internal static class MarkdownTable
{
    public static void Begin(params string[] columns)
    {
        Console.WriteLine();
        Console.WriteLine($"| {string.Join(" | ", columns)} |");
        Console.WriteLine($"|{string.Concat(columns.Select(_ => "---|"))}");
    }

    public static void Row(params FormattableString[] cells) => Console.WriteLine(
        $"| {string.Join(" | ", cells.Select(cell => cell.ToString(CultureInfo.InvariantCulture)))} |");
}
