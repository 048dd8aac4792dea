using Hyperscale.Det.Reports.Json;
using Hyperscale.Det.Shell.Terminal;

namespace Hyperscale.Det.Shell.Reports;

/// <summary>Counts in tables. One that was never reported is not 0.</summary>
internal static class NumbersText
{
    public const string Unknown = "unknown";

    public static string Requests(NumbersJson numbers) =>
        numbers.IsUnknown ? Unknown : Figures.Count(numbers.Requests);

    public static string Errors(NumbersJson numbers) =>
        numbers.IsUnknown ? Unknown : Figures.Count(numbers.Errors);
}
