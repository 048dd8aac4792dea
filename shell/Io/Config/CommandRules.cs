using System.IO.Enumeration;

namespace Hyperscale.Det.Shell.Io.Config;

/// <summary>Which commands of jobs a worker runs, and as which user.</summary>
/// <param name="Allowed">Names of programs; <c>*</c> stands for any part of a name. Null allows
/// everything.</param>
/// <param name="User">Null for the worker's own user.</param>
public sealed record CommandRules(IReadOnlyList<string>? Allowed, string? User)
{
    /// <param name="program">As the job names it.</param>
    public bool Allows(string program) => Allowed?.Any(pattern => Matches(pattern, program)) != false;

    // A star stands for no slash, so that it does not allow other directories.
    private static bool Matches(string pattern, string program)
    {
        var (wanted, given) = (pattern.Split('/'), program.Split('/'));
        var isPlain = !given.Any(part => part is "." or "..");
        return isPlain && wanted.Length == given.Length && wanted.Zip(given).All(
            part => part.First == part.Second
                || FileSystemName.MatchesSimpleExpression(part.First, part.Second, ignoreCase: false));
    }
}
