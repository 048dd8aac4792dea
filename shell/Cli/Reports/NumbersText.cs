using Hyperscale.Det.Results.Reports.Json;
using Hyperscale.Det.Shell.Cli.Terminal;

namespace Hyperscale.Det.Shell.Cli.Reports;

/// <summary>Counts in tables. One that was never reported is not 0.</summary>
internal static class NumbersText
{
    public const string Unknown = "unknown";

    public static string Requests(NumbersJson numbers) =>
        numbers.IsUnknown ? Unknown : Figures.Count(numbers.Requests);

    public static string Errors(NumbersJson numbers) =>
        numbers.IsUnknown ? Unknown : Figures.Count(numbers.Errors);
}
